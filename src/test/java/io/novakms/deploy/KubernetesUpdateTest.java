package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.config.KmsConfig;
import io.novakms.http.api.StatusResource;
import io.novakms.http.message.Json;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import io.novakms.testing.TestWorld;
import io.novakms.wiring.NodeGraph;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * {@code kubernetes/update.sh}, with a {@code kubectl} that prints a file of pods in the script's
 * columns: name, revision, readiness and the time of deletion. A pod's other files hold its facts
 * (phase, restarts, the reason for waiting, its start, and the last change of its readiness), its
 * node's status and its log; {@code kubectl} fails if one is missing.
 */
class KubernetesUpdateTest {
  private static final String KUBECTL =
      """
      case $* in
        *"get configmaps"*) echo "$PRUNED" ;;
        *configMapRef*) echo nova-kms-settings-used ;;
        *"patch configmap"*) echo "$6" >>released ;;
        *secretRef*) echo 'tls settings tls' ;;
        *"get secret"*) [ "$SECRET_VERSION" != forbidden ] && echo "$SECRET_VERSION" ;;
        *"patch statefulset"*)
          if [ -f patch ] && [ "$(cat patch)" != "$*" ]; then sed s/,new,/,old,/ pods >next && mv next pods; fi
          echo "$*" >patch ;;
        *"get statefulset"*) echo "2,$OBSERVED,$(grep -c . pods),$(($(grep -c ',True,$' pods) - YOUNG)),new" ;;
        *"get pods"*) cat pods ;;
        *"create --raw"*/eviction*)
          pod=$(sed 's/.*"name":"//; s/".*//')
          [ "$BUDGET" = 1 ] || exit 1
          echo "$pod" >>evicted
          sed "s/^$pod,.*/$pod,new,$NEW_IS_READY,/" pods >next && mv next pods ;;
        *"get pod "*) cat "$6.facts" ;;
        *"get --raw"*/proxy/status) cat "$(echo "$6" | cut -d: -f2).status" ;;
        *" logs "*) cat "$5.log" ;;
        *"delete pod"*)
          echo "$6" >>evicted
          sed "s/^$6,.*/$6,new,$NEW_IS_READY,/" pods >next && mv next pods ;;
        *) exit 64 ;;
      esac
      """;

  private static final String STARTED = "2026-01-01T00:00:00Z";
  private static final String NEVER_READY = "," + STARTED + "," + STARTED;
  private static final String ONCE_READY = "," + STARTED + ",2026-01-02T00:00:00Z";
  private static final String[] NONE_READY = {"old,False,", "old,False,", "old,False,"};

  private final ProcessBuilder script =
      new ProcessBuilder(Path.of("server-config/kubernetes/update.sh").toAbsolutePath().toString());

  @TempDir private Path directory;

  @BeforeEach
  void install() throws IOException {
    Tool.install(directory.resolve("bin/kubectl"), KUBECTL);
    Tool.install(directory.resolve("bin/sleep"), "");
    Files.createFile(directory.resolve("evicted"));
    script.directory(directory.toFile());
    set("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
    set("WAIT_SECONDS", "10");
    set("OBSERVED", "2");
    set("YOUNG", "0");
    set("BUDGET", "1");
    set("NEW_IS_READY", "True");
  }

  @Test
  void replacesEveryOutdatedPodAndTheOneThatIsDownFirst() throws Exception {
    assertThat(run("old,False,", "old,True,", "old,True,").status()).isZero();
    assertThat(evicted()).containsExactly("nova-kms-0", "nova-kms-2", "nova-kms-1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"8", ""})
  void replacesAllPodsOnlyAfterASecretHasChangedOrGone(String version) throws Exception {
    set("SECRET_VERSION", "7");
    run("new,True,", "new,True,", "new,True,");
    assertThat(Tool.run(script).status()).isZero();
    assertThat(evicted()).isEmpty();

    set("SECRET_VERSION", version);

    assertThat(Tool.run(script).status()).isZero();
    assertThat(evicted()).hasSize(3);
  }

  @Test
  void doesNotReportSuccessIfItCannotReadTheSecrets() throws Exception {
    set("SECRET_VERSION", "forbidden");
    assertStops("may still use former Secrets", "new,True,", "new,True,", "new,True,");

    set("CHECK_SECRETS", "no");
    assertThat(Tool.run(script).status()).isZero();
  }

  @Test
  void replacesNoPodWhileAnotherIsDownOrTerminating() throws Exception {
    assertStops("only 2 of 3", "new,False,", "old,True,", "old,True,");
    assertStops("only 2 of 3", "old,True,2026-01-01T00:00:00Z", "old,True,", "old,True,");
    assertStops("only 1 of 3", "old,False,", "old,,", "old,True,");
  }

  @Test
  void stopsAtTheFirstNewPodThatDoesNotBecomeReady() throws Exception {
    set("NEW_IS_READY", "False");

    assertThat(run("old,True,", "old,True,", "old,True,").status()).isEqualTo(1);
    assertThat(evicted()).containsExactly("nova-kms-2");
  }

  @Test
  void waitsUntilTheOtherPodsHaveBeenReadyForAWhile() throws Exception {
    set("YOUNG", "1");

    assertStops("minReadySeconds", "old,True,", "old,True,", "new,True,");
  }

  @Test
  void doesNotReportSuccessBeforeKubernetesHasSeenTheChange() throws Exception {
    set("OBSERVED", "1");

    assertStops("has not processed", "new,True,", "new,True,", "new,True,");
  }

  @Test
  void releasesOnlyThosePrunedSettingsThatNoPodNames() throws Exception {
    set("PRUNED", "other nova-kms-settings-used nova-kms-settings-former");

    assertThat(run("old,True,", "old,True,", "old,True,").status()).isZero();
    assertThat(directory.resolve("released")).hasContent("nova-kms-settings-former");
  }

  @Test
  void respectsTheDisruptionBudget() throws Exception {
    set("BUDGET", "0");

    assertStops("was refused", "old,True,", "old,True,", "old,True,");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Running,0,", "Running,7,CrashLoopBackOff"})
  void replacesAllPodsThatRefusedTheirSettingsSinceTheirStart(String container) throws Exception {
    allPodsHave("facts", container + NEVER_READY);
    allPodsHave("log", refusal());

    assertThat(run(NONE_READY).status()).isZero();
    assertThat(evicted()).containsExactly("nova-kms-0", "nova-kms-1", "nova-kms-2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Pending,,,,", "Pending,0,ImagePullBackOff" + NEVER_READY})
  void replacesAllPodsThatHaveNeverRun(String facts) throws Exception {
    allPodsHave("facts", facts);

    assertThat(run(NONE_READY).status()).isZero();
    assertThat(evicted()).hasSize(3);
  }

  @Test
  void replacesThePodsWithoutTheSecretAndKeepsItsLastHolder() throws Exception {
    set("NEW_IS_READY", "False");
    allPodsHave("facts", "Running,0," + NEVER_READY);
    allPodsHave("status", status(nodeWithoutSecret()));
    Files.writeString(
        directory.resolve("nova-kms-1.status"),
        status(TestNode.serving(TestSecrets.verified(1)).graph));

    Tool.Outcome outcome = run(NONE_READY);

    assertThat(evicted()).containsExactly("nova-kms-0", "nova-kms-2");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains("nova-kms-1 may hold the master secret or data");
  }

  @Test
  void keepsPodsOfWhichNothingIsKnown() throws Exception {
    assertStops("may hold the master secret", NONE_READY);

    allPodsHave("facts", "Running,0," + NEVER_READY);
    allPodsHave("status", "<html>502 Bad Gateway</html>");
    allPodsHave("log", "gate closed: chain_unreachable");
    assertStops("may hold the master secret", NONE_READY);
  }

  @Test
  void keepsRestartedPodsWhoseVolumesMayHoldAJournal() throws Exception {
    allPodsHave("facts", "Running,1,CrashLoopBackOff" + ONCE_READY);
    allPodsHave("log", refusal());
    assertStops("may hold the master secret", NONE_READY);

    allPodsHave("facts", "Running,1," + ONCE_READY);
    allPodsHave("status", status(nodeWithoutSecret()));
    assertStops("may hold the master secret", NONE_READY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"old,True,", "old,False,"})
  void keepsTheOnlyPod(String pod) throws Exception {
    assertStops("is the only pod", pod);
  }

  private static String refusal() {
    return catchThrowable(() -> TestSettings.with(Map.of("KMS_APP_ID", "4g"))).getMessage();
  }

  private static NodeGraph nodeWithoutSecret() {
    ManualTime time = new ManualTime();
    KmsConfig config = TestSettings.with(Map.of());
    return new NodeGraph(config, new TestWorld(config, time, time, Runnable::run));
  }

  private static String status(NodeGraph node) {
    try (node) {
      JsonNode status = new StatusResource(node.observer(), node.config(), node.audit()).status();
      return new String(Json.bytes(status), StandardCharsets.UTF_8);
    }
  }

  private void allPodsHave(String file, String content) throws IOException {
    for (int i = 0; i < NONE_READY.length; i++) {
      Files.writeString(directory.resolve("nova-kms-" + i + "." + file), content);
    }
  }

  private void assertStops(String why, String... pods) throws Exception {
    Tool.Outcome outcome = run(pods);
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains(why);
    assertThat(evicted()).isEmpty();
  }

  private Tool.Outcome run(String... pods) throws Exception {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < pods.length; i++) {
      lines.append("nova-kms-").append(i).append(',').append(pods[i]).append('\n');
    }
    Files.writeString(directory.resolve("pods"), lines);
    return Tool.run(script);
  }

  private List<String> evicted() throws IOException {
    return Files.readAllLines(directory.resolve("evicted"));
  }

  private void set(String name, String value) {
    script.environment().put(name, value);
  }
}
