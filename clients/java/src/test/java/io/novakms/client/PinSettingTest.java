package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.net.http.HttpClient;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** No way of building a client drops the pin, or ignores a misspelled setting, without a word. */
class PinSettingTest {
  private static final String PROPERTY = "nova-kms.client.cluster-key";
  private static final String PIN = "0x" + "11".repeat(20);

  private final InstanceKeys keys = TestKeys.random();
  @AutoClose private final FakeNode node = new FakeNode(keys.teePubkey());
  private final Nodes nodes = Nodes.listed(node.node());
  private final Logger log = Logger.getLogger(NovaKms.class.getName());
  private final List<String> warnings = new CopyOnWriteArrayList<>();

  PinSettingTest() {
    log.setFilter(entry -> !warnings.add(entry.getMessage()));
  }

  @AfterEach
  void restore() {
    log.setFilter(null);
    System.clearProperty(PROPERTY);
    System.clearProperty("nova-kms.client.clusterKey");
  }

  @Test
  void clientsThatAreBuiltInCodeUseThePin() {
    System.setProperty(PROPERTY, PIN);
    NodeClient single =
        new NodeClient(node.node(), keys, HttpClient.newHttpClient(), Clock.systemUTC());

    assertThatThrownBy(() -> NovaKms.nodes(nodes, keys).derive("p"))
        .hasMessageContaining("not_certified");
    assertThatThrownBy(() -> single.call("GET", Requests.DATA, Optional.empty(), NovaKms.DEADLINE))
        .hasMessageContaining("not_certified");
    assertThatIllegalStateException().isThrownBy(NovaKms::capsule).withMessageContaining(PROPERTY);
    assertThat(node.requests).isEmpty();
  }

  @Test
  void pinInCodeMustEqualThatOfTheSettings() {
    System.setProperty(PROPERTY, PIN);
    String own = "0x" + "22".repeat(20);

    NovaKms.nodes(nodes.pinnedTo(PIN), keys).close();
    assertThatIllegalStateException()
        .isThrownBy(() -> NovaKms.nodes(nodes.pinnedTo(own), keys))
        .withMessageContainingAll(own, PIN, "keep one");
  }

  @Test
  void misspelledPropertyStopsEveryWayOfBuildingAClient() {
    System.setProperty("nova-kms.client.clusterKey", PIN);

    assertThat(
            List.<Runnable>of(
                NovaKms::configured, NovaKms::capsule, () -> NovaKms.nodes(nodes, keys)))
        .allSatisfy(
            build ->
                assertThatThrownBy(build::run).hasMessageContaining("rename it to " + PROPERTY));
  }

  static Stream<Map.Entry<String, JsonNode>> misspelled() {
    return Json.object(Vectors.text("/vectors/setting-names.json")).get("refused").propertyStream();
  }

  @ParameterizedTest
  @MethodSource("misspelled")
  void nameThatResemblesASettingIsAnError(Map.Entry<String, JsonNode> name) {
    assertThatIllegalStateException()
        .isThrownBy(() -> SettingNames.check(List.of(name.getKey()), List.of()))
        .withMessageEndingWith("rename it to %s, or remove it", name.getValue().asString());
  }

  @Test
  void onlyOtherUnknownNamesAreReportedOnce() {
    SettingNames.check(names("accepted"), List.of("nova-kms.client.ciphertext-format"));
    SettingNames.check(names("reported"), List.of());
    SettingNames.check(names("reported"), List.of());

    assertThat(warnings)
        .containsExactlyInAnyOrderElementsOf(
            names("reported").stream()
                .map("Nova KMS: the variable '%s' is not a setting and is ignored"::formatted)
                .toList());
  }

  private static List<String> names(String verdict) {
    return Vectors.cases("setting-names", verdict).map(JsonNode::asString).toList();
  }

  @Test
  void registeredNodesNeedAPinOrNone() {
    Nodes registered =
        Nodes.registered(node.node().url(), PIN, BigInteger.ONE).withPostQuantum(PostQuantum.OFF);

    assertThatIllegalStateException()
        .isThrownBy(() -> NovaKms.nodes(registered, keys))
        .withMessageContainingAll("NOVA_KMS_CLIENT_CLUSTER_KEY", "nova-kms app-env", "'none'");
    NovaKms.nodes(registered.pinnedTo("none"), keys).close();
    System.setProperty(PROPERTY, " 'None'\r");
    NovaKms.nodes(registered, keys).close();
    NovaKms.capsule().close();
  }

  @Test
  void noneNeverLiftsAPin() {
    System.setProperty(PROPERTY, "none");
    assertThatThrownBy(() -> NovaKms.nodes(nodes.pinnedTo(PIN), keys).derive("p"))
        .hasMessageContaining("not_certified");

    System.setProperty(PROPERTY, PIN);
    assertThatIllegalStateException()
        .isThrownBy(() -> NovaKms.nodes(nodes.pinnedTo("none"), keys))
        .withMessageContaining("keep one");
  }

  @Test
  void fallbackWithoutAPinIsRefused() {
    Nodes unpinned = nodes.withFallback(List.of(node.node().url()));

    assertThatIllegalStateException()
        .isThrownBy(() -> NovaKms.nodes(unpinned, keys))
        .withMessageContaining("needs a pin");
  }
}
