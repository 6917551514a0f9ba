package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.yaml.YAMLFactory;

/** The image and the manifest of an enclave: that they agree with each other and with the node. */
class EnclaveFilesTest {
  private static final Pattern VARIABLE = Pattern.compile("([A-Z_]+)=(\\S*)");

  /** What {@code capsule-cli} knows of a manifest; it refuses one that has anything else. */
  private static final Set<String> FIELDS =
      Set.of(
          "version",
          "name",
          "target",
          "sources.app",
          "defaults.cpu_count",
          "defaults.memory_mb",
          "ingress.listen_port",
          "egress.proxy_port",
          "egress.allow",
          "egress.deny",
          "api.listen_port",
          "aux_api.listen_port",
          "helios_rpc.enabled",
          "helios_rpc.chains.name",
          "helios_rpc.chains.network_id",
          "helios_rpc.chains.kind",
          "helios_rpc.chains.network",
          "helios_rpc.chains.execution_rpc",
          "helios_rpc.chains.consensus_rpc",
          "helios_rpc.chains.checkpoint",
          "helios_rpc.chains.local_rpc_port",
          "clock_sync.enabled",
          "clock_sync.interval_secs",
          "signature.certificate",
          "signature.key",
          "storage.mounts.name",
          "storage.mounts.mount_path",
          "storage.mounts.required",
          "storage.mounts.size_mb");

  @Test
  void manifestHasOnlyWhatCapsuleKnows() throws IOException {
    assertThat(fields(manifest()))
        .isSubsetOf(FIELDS)
        .contains("ingress.listen_port", "storage.mounts.mount_path");
  }

  @Test
  void portsOfTheImageAreThoseOfTheManifest() throws Exception {
    Map<String, String> image = variables();
    JsonNode manifest = manifest();

    assertThat(manifest.at("/ingress").findValuesAsString("listen_port"))
        .contains(image.get("HTTP_PORT"), manifest.at("/aux_api/listen_port").asString());
    assertThat(port(image.get("CAPSULE_API_URL")))
        .isEqualTo(manifest.at("/api/listen_port").asInt());
  }

  @Test
  void journalIsWhereItIsMountedAndNeverInMemory() throws Exception {
    JsonNode mount = manifest().at("/storage/mounts/0");

    assertThat(ServerConfig.read("enclave/Dockerfile"))
        .contains(mount.get("mount_path").asString() + " where capsule.yaml has that mount");
    assertThat(mount.get("required").asBoolean()).isTrue();
  }

  @Test
  void imageRidesOutAnHourWithoutTheChain() throws Exception {
    assertThat(variables()).containsEntry("KMS_CHAIN_GRACE_SECONDS", "3600");
  }

  @Test
  void variablesOfTheImageAreSettingsWithoutSecrets() throws Exception {
    Set<String> known = ServerConfig.knownNames();
    known.addAll(Set.of("HTTP_PORT", "JAVA_HOME", "JAVA_MAX_HEAP", "JAVA_QUICK_START"));

    assertThat(variables().keySet())
        .isSubsetOf(known)
        .contains("KMS_APP_ID", "IN_ENCLAVE", "KMS_OPERATORS")
        // It holds a public hash.
        .filteredOn(name -> !name.equals("KMS_SECRET_ORIGIN"))
        .noneMatch(name -> name.matches(".*(PASSWORD|TOKEN|PRIVATE_KEY|SECRET).*"));
  }

  @Test
  void whatIsCopiedOrNamedIsThere() throws Exception {
    Dockerfile file = file();

    assertThat(file.reported()).isEmpty();
    assertThat(ServerConfig.namedIn(String.join(" ", file.all("ENTRYPOINT"))))
        .isNotEmpty()
        .allMatch(Files::isExecutable);
    assertThat(ServerConfig.read("enclave/Dockerfile.dockerignore").lines())
        .filteredOn(line -> line.startsWith("!"))
        .allSatisfy(line -> assertThat(Path.of(line.substring(1))).exists());
  }

  @Test
  void serverIsTheOneOfTheOtherImage() {
    String checksum =
        ServerConfig.read("docker/Dockerfile.payara-micro")
            .lines()
            .filter(line -> line.startsWith("ARG PAYARA_MICRO_SHA256="))
            .findFirst()
            .orElseThrow();

    assertThat(ServerConfig.read("enclave/Dockerfile").lines()).contains(checksum);
  }

  /** What HTTPS was given for the sake of apps, plain HTTP needs as well. */
  @Test
  void plainHttpIsSetUpAsHttps() {
    List<String> lines = ServerConfig.read("payara/micro-preboot.asadmin").lines().toList();
    String protocol = "protocols.protocol.https-listener.";

    assertThat(lines)
        .anyMatch(line -> line.matches(".* --protocol=http-listener .* front-listener"));
    assertThat(lines.stream().filter(line -> line.contains(protocol)))
        .isNotEmpty()
        .allSatisfy(
            line -> assertThat(lines).contains(line.replace("https-listener", "http-listener")));
  }

  /** Caddy reuses a connection that was idle for up to two minutes. */
  @Test
  void connectionsOfAFrontAreKeptLongerThanTheFrontKeepsThem() {
    Matcher seconds =
        Pattern.compile("http-listener\\.http\\.timeout-seconds=([0-9]+)")
            .matcher(ServerConfig.read("payara/micro-preboot.asadmin"));

    assertThat(seconds.find()).isTrue();
    assertThat(Integer.parseInt(seconds.group(1))).isGreaterThan(120);
  }

  private static Dockerfile file() throws IOException, InterruptedException {
    return Dockerfile.read("enclave/Dockerfile");
  }

  /** What the image puts into the environment; what an ARG leaves open is empty. */
  private static Map<String, String> variables() throws IOException, InterruptedException {
    return file().all("ENV").stream()
        .flatMap(line -> VARIABLE.matcher(line).results())
        .collect(
            Collectors.toMap(
                one -> one.group(1), EnclaveFilesTest::value, (a, b) -> b, TreeMap::new));
  }

  private static String value(MatchResult variable) {
    return variable.group(2).startsWith("$") ? "" : variable.group(2);
  }

  private static JsonNode manifest() throws IOException {
    return parsed(ServerConfig.read("enclave/capsule.yaml"));
  }

  private static JsonNode parsed(String yaml) throws IOException {
    return new ObjectMapper(new YAMLFactory()).readTree(yaml);
  }

  private static int port(String url) {
    return URI.create(url).getPort();
  }

  /** The paths of all values; those of a list's entries have no index. */
  private static Set<String> fields(JsonNode node) {
    Set<String> all = new TreeSet<>();
    collect("", node, all);
    return all;
  }

  private static void collect(String path, JsonNode node, Set<String> all) {
    if (node.isValueNode()) {
      all.add(path);
    } else if (node.isArray()) {
      node.forEach(entry -> collect(path, entry, all));
    } else {
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        collect((path.isEmpty() ? "" : path + ".") + field.getKey(), field.getValue(), all);
      }
    }
  }
}
