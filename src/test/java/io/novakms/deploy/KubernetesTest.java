package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.models.V1CronJob;
import io.kubernetes.client.openapi.models.V1Namespace;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PersistentVolumeClaim;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Secret;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1ServiceAccount;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import io.kubernetes.client.openapi.models.V1ValidatingAdmissionPolicy;
import io.kubernetes.client.openapi.models.V1ValidatingAdmissionPolicyBinding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The manifests, by the models of Kubernetes, and whether they agree with the rest. */
class KubernetesTest {
  private static final String BASE = "base/";

  @Test
  void kubernetesKnowsEveryFieldOfTheBase() throws IOException {
    List<Path> files = ServerConfig.files("kubernetes/base", ".*\\.yaml");

    assertThat(files).hasSizeGreaterThan(6);
    for (Path file : files) {
      if (!file.endsWith("kustomization.yaml")) {
        for (JsonNode object : Overlay.objects(BASE + file.getFileName())) {
          check(object);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara-micro", "payara-server", "wildfly"})
  void kubernetesKnowsEveryFieldOfTheOverlay(String server) throws IOException {
    check(Overlay.statefulSet("overlays/" + server));
    check(Overlay.statefulSet("overlays/" + server, "components/plain-server"));
    check(Overlay.statefulSet("overlays/" + server, "components/openshift"));
  }

  @Test
  void journalIsOnAVolumeOfItsOwnAndTheKeysKeepTheirs() throws IOException {
    ObjectNode set = Overlay.statefulSet("components/plain-server", "components/journal");

    check(set);
    assertThat(claims(set)).containsExactly("keys 1Gi", "data 4Gi");
    assertThat(named(node(set).get("env"), "KMS_DATA_DIR").get("value"))
        .isEqualTo(named(node(set).get("volumeMounts"), "data").required("mountPath"));
  }

  @Test
  void claimsOfExistingInstallationsStayBecauseKubernetesRefusesAChange() {
    assertThat(claims(Overlay.statefulSet())).isEmpty();
    assertThat(claims(Overlay.statefulSet("components/plain-server"))).containsExactly("keys 16Mi");
  }

  @Test
  void backupJobIsValidAndNoServiceSelectsItsPod() throws IOException {
    List<JsonNode> objects = Overlay.objects("components/backup/cron-job.yaml");
    for (JsonNode object : objects) {
      check(object);
    }

    JsonNode labels = objects.get(0).at("/spec/jobTemplate/spec/template/metadata/labels");
    assertThat(labels.path("app.kubernetes.io/name").asString()).isEqualTo("nova-kms-backup");
  }

  @ParameterizedTest
  @ValueSource(strings = {"base/namespace.yaml", "components/backup/volume-claim.yaml"})
  void objectWithDataIsListedAndMarkedAsKept(String file) throws IOException {
    JsonNode object = Overlay.objects(file).get(0);
    JsonNode notes = object.at("/metadata/annotations");

    check(object);
    assertThat(notes.has("config.kubernetes.io/local-config")).isFalse();
    assertThat(notes.path("nova-kms/keep").stringValue(null)).isEqualTo("true");
    assertThat(notes.path("argocd.argoproj.io/sync-options").asString())
        .contains("Prune=false", "Delete=false");
    assertThat(notes.path("kustomize.toolkit.fluxcd.io/prune").asString()).isEqualTo("disabled");
  }

  @Test
  void toolsAreToldNeverToReplaceTheBackupsClaim() throws IOException {
    JsonNode notes =
        Overlay.objects("components/backup/volume-claim.yaml").get(0).at("/metadata/annotations");

    assertThat(notes.path("kustomize.toolkit.fluxcd.io/ssa").asString()).isEqualTo("IfNotPresent");
    assertThat(notes.path("argocd.argoproj.io/sync-options").asString()).contains("Replace=false");
  }

  @Test
  void everyPodRunsOnAmd64AndFindsMembersWithoutTheUpstreamDns() {
    for (String file :
        List.of(
            "base/stateful-set.yaml",
            "components/backup/cron-job.yaml",
            "../../docs/examples/app-pod.yaml")) {
      JsonNode object = Overlay.objects(file).get(0);

      assertThat(object.findPath("nodeSelector").path("kubernetes.io/arch").asString())
          .as(file)
          .isEqualTo("amd64");
      // A member's full name has four dots. Its short name has two, and needs the search domains.
      assertThat(named(object.findPath("dnsConfig").path("options"), "ndots").get("value").asInt())
          .as(file)
          .isBetween(3, 4);
    }
  }

  @Test
  void guideNeedsAtMostTenCommandsForAValueAndABackup() throws IOException {
    String commands =
        GuideCommands.section("kubernetes", "## From contracts to a first backup")
            .replaceAll("(?s)(\\A|```\n).*?(```sh\n|\\z)", "");

    assertThat(commands).contains("secret set", "backup.sh").doesNotContain(";", "&&");
    assertThat(commands.lines()).hasSizeLessThanOrEqualTo(10);
  }

  @Test
  void aFieldThatKubernetesDoesNotKnowIsFound() {
    ObjectNode set = Overlay.statefulSet("overlays/wildfly");
    ((ObjectNode) node(set)).put("livenesProbe", "");

    assertThatThrownBy(() -> check(set)).hasMessageContaining("livenesProbe");
  }

  @Test
  void kustomizationsNameEveryFileThatIsThere() {
    Set<String> listed = new TreeSet<>();
    Overlay.objects(BASE + "kustomization.yaml")
        .get(0)
        .get("resources")
        .forEach(resource -> listed.add(resource.asString()));

    assertThat(ServerConfig.files("kubernetes/base", ".*\\.yaml"))
        .extracting(file -> file.getFileName().toString())
        .filteredOn(name -> !name.equals("kustomization.yaml") && !name.contains(".example."))
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara-micro", "payara-server", "wildfly"})
  void probesAskForHealthWhereTheServerAnswersIt(String server) {
    JsonNode node = node(Overlay.statefulSet("overlays/" + server));
    String port = server.equals("wildfly") ? "management" : "https";
    String scheme = server.equals("wildfly") ? "HTTP" : "HTTPS";

    Map.of("startup", "started", "liveness", "live", "readiness", "ready")
        .forEach(
            (probe, check) -> {
              JsonNode get = node.get(probe + "Probe").get("httpGet");
              assertThat(get.get("path").asString()).isEqualTo("/health/" + check);
              assertThat(get.get("port").asString()).isEqualTo(port);
              assertThat(get.get("scheme").asString()).isEqualTo(scheme);
            });
    assertThat(ports(node)).contains("https 8443");
    if (server.equals("wildfly")) {
      assertThat(ports(node)).contains("management 9990");
    }
    assertThat(ServerConfig.read("docker/Dockerfile." + server)).contains("EXPOSE 8443");
  }

  @Test
  void everyNodeHasAServiceOfItsOwnThatReachesItWhileItIsClosed() {
    int replicas = Overlay.statefulSet().at("/spec/replicas").asInt();
    List<JsonNode> own =
        Overlay.objects(BASE + "services.yaml").stream()
            .filter(service -> service.at("/metadata/name").asString().matches("nova-kms-\\d+"))
            .toList();

    assertThat(own).hasSize(replicas);
    for (JsonNode service : own) {
      JsonNode pod = service.at("/spec/selector").path("statefulset.kubernetes.io/pod-name");
      assertThat(pod.asString()).isEqualTo(service.at("/metadata/name").asString());
      assertThat(service.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
    }
  }

  @Test
  void noMoreThanOneNodeIsDownAtATime() {
    JsonNode budget = Overlay.objects(BASE + "disruption-budget.yaml").get(0);
    ObjectNode set = Overlay.statefulSet();

    assertThat(budget.at("/spec/maxUnavailable").asInt()).isEqualTo(1);
    assertThat(set.at("/spec/updateStrategy/type").asString()).isEqualTo("OnDelete");
    assertThat(set.at("/spec/podManagementPolicy").asString()).isEqualTo("Parallel");
    assertThat(set.at("/spec/template/spec/terminationGracePeriodSeconds").asInt())
        .isGreaterThanOrEqualTo(node(set).at("/lifecycle/preStop/exec/command/1").asInt() + 40);
  }

  @Test
  void everyKubernetesCanWaitBeforeItEndsANode() {
    JsonNode preStop = node(Overlay.statefulSet()).at("/lifecycle/preStop");

    assertThat(preStop.has("sleep")).isFalse();
    assertThat(preStop.at("/exec/command")).extracting(JsonNode::asString).contains("sleep", "10");
  }

  @Test
  void noMachineHasTwoNodes() {
    JsonNode pod = Overlay.statefulSet().at("/spec/template");
    JsonNode apart =
        pod.at("/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0");

    assertThat(apart.path("topologyKey").asString()).isEqualTo("kubernetes.io/hostname");
    assertThat(apart.at("/labelSelector/matchLabels"))
        .isNotEmpty()
        .isEqualTo(pod.at("/metadata/labels"));
  }

  @Test
  void openShiftChoosesUserAndGroups() {
    JsonNode context =
        Overlay.statefulSet("components/openshift").at("/spec/template/spec/securityContext");

    assertThat(context.get("runAsNonRoot").asBoolean()).isTrue();
    assertThat(context.has("runAsUser") || context.has("runAsGroup") || context.has("fsGroup"))
        .isFalse();
  }

  @Test
  void networkPolicyAllowsTheDnsPodsOfOpenShift() {
    JsonNode rules = Overlay.objects(BASE + "network-policy.yaml").get(0).at("/spec/egress");

    assertThat(rules)
        .filteredOn(rule -> rule.findValuesAsString("port").contains("5353"))
        .singleElement()
        .satisfies(
            rule -> {
              assertThat(rule.findValuesAsString("protocol")).containsExactly("UDP", "TCP");
              assertThat(rule.findValuesAsString("kubernetes.io/metadata.name"))
                  .containsExactly("openshift-dns");
            });
  }

  @Test
  void containerMayDoNoMoreThanItNeeds() {
    ObjectNode set = Overlay.statefulSet();
    JsonNode pod = set.at("/spec/template/spec");
    JsonNode container = node(set).get("securityContext");

    assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
    assertThat(pod.at("/securityContext/seccompProfile/type").asString())
        .isEqualTo("RuntimeDefault");
    assertThat(pod.get("automountServiceAccountToken").asBoolean()).isFalse();
    assertThat(container.get("allowPrivilegeEscalation").asBoolean()).isFalse();
    assertThat(container.get("readOnlyRootFilesystem").asBoolean()).isTrue();
    assertThat(container.at("/capabilities/drop/0").asString()).isEqualTo("ALL");
    assertThat(pod.at("/securityContext/runAsUser").asString()).isEqualTo("10001");
  }

  @Test
  void everyNameInTheEnvironmentIsASetting() throws IOException {
    Set<String> names =
        new TreeSet<>(ServerConfig.settings("kubernetes/base/settings.env").keySet());
    for (String server : ServerConfig.SERVERS) {
      node(Overlay.statefulSet("overlays/" + server, "components/plain-server"))
          .get("env")
          .forEach(variable -> names.add(variable.get("name").asString()));
    }

    assertThat(ServerConfig.knownNames()).containsAll(names);
  }

  private static JsonNode node(ObjectNode set) {
    return set.at("/spec/template/spec/containers/0");
  }

  private static JsonNode named(JsonNode list, String name) {
    return list.valueStream()
        .filter(item -> item.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> claims(ObjectNode set) {
    return set.at("/spec/volumeClaimTemplates")
        .valueStream()
        .map(
            claim ->
                claim.at("/metadata/name").asString() + " " + claim.findPath("storage").asString())
        .toList();
  }

  private static List<String> ports(JsonNode node) {
    return node.get("ports")
        .valueStream()
        .map(port -> port.get("name").asString() + " " + port.get("containerPort").asInt())
        .toList();
  }

  private static void check(JsonNode object) throws IOException {
    JsonElement json = JsonParser.parseString(object.toString());
    switch (object.get("kind").asString()) {
      case "CronJob" -> V1CronJob.validateJsonElement(json);
      case "PersistentVolumeClaim" -> V1PersistentVolumeClaim.validateJsonElement(json);
      case "Namespace" -> V1Namespace.validateJsonElement(json);
      case "NetworkPolicy" -> V1NetworkPolicy.validateJsonElement(json);
      case "PodDisruptionBudget" -> V1PodDisruptionBudget.validateJsonElement(json);
      case "Secret" -> V1Secret.validateJsonElement(json);
      case "Service" -> V1Service.validateJsonElement(json);
      case "ServiceAccount" -> V1ServiceAccount.validateJsonElement(json);
      case "StatefulSet" -> V1StatefulSet.validateJsonElement(json);
      case "ValidatingAdmissionPolicy" -> V1ValidatingAdmissionPolicy.validateJsonElement(json);
      case "ValidatingAdmissionPolicyBinding" ->
          V1ValidatingAdmissionPolicyBinding.validateJsonElement(json);
      default -> throw new AssertionError("not looked at: " + object.get("kind"));
    }
  }
}
