package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code kubernetes/update.sh}, with a {@code kubectl} that prints a file of pods in the script's
 * columns: name, revision, readiness and the time of deletion.
 */
class KubernetesUpdateTest {
  private static final String KUBECTL =
      """
      case $* in
        *"get statefulset"*) echo "2,$OBSERVED,3,$(($(grep -c ',True,$' pods) - YOUNG)),new" ;;
        *"get pods"*) cat pods ;;
        *"create --raw"*/eviction*)
          pod=$(sed 's/.*"name":"//; s/".*//')
          [ "$BUDGET" = 1 ] || exit 1
          echo "$pod" >>evicted
          sed "s/^$pod,.*/$pod,new,$NEW_IS_READY,/" pods >next && mv next pods ;;
        *) exit 64 ;;
      esac
      """;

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
  void respectsTheDisruptionBudget() throws Exception {
    set("BUDGET", "0");

    assertStops("was refused", "old,True,", "old,True,", "old,True,");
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
