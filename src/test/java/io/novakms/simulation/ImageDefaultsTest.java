package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.dev.NodeSettings;
import io.novakms.model.Reason;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.testing.ImageSettings;
import io.novakms.testing.Payments;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TestSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Accidents and upgrades of enclaves that were built with only the required arguments. */
class ImageDefaultsTest {
  private static final Duration MINUTES = Duration.ofMinutes(3);

  private final TestCustodians custodians = new TestCustodians(3);
  @AutoClose private final QuietNodes nodes = new QuietNodes(1, 0, Map.of());

  @Test
  void recoveredClusterStaysClosedAndPaysNothingFromASpentBudget() {
    Machine first = serving(3, image(Map.of()));
    AppClient app = nodes.app();
    nodes.pass(MINUTES);
    DataCalls.ok(call(app, first, "PUT", "/kms/data", DataCalls.value("wallet", "funded")));
    assertThat(pay(app, first, 1)).isEqualTo(200);
    assertThat(pay(app, first, 2)).isEqualTo(403);
    CustodyFile file = first.node().custody().requireFile();

    nodes.machines().forEach(Machine::kill);
    for (Machine node : nodes.machines()) {
      nodes.chain().leave(node.wallet());
      node.renewKeys();
      node.forgetSecrets();
      nodes.register(node);
      node.start();
    }
    nodes.pass(MINUTES);
    nodes.recover(first, file, custodians, 1, 2);
    nodes.pass(MINUTES.multipliedBy(2));

    assertThat(nodes.machines()).allMatch(node -> node.isClosedFor(Reason.JOURNAL_LOST));
    assertThat(nodes.within(app.process(), () -> app.get(first, "/kms/data?key=wallet")).status())
        .isEqualTo(503);
    assertThat(pay(app, first, 2)).isEqualTo(503);
  }

  @Test
  void registeredOrdinaryMachineGetsNoSecretAndIsToldWhy() {
    serving(1, image(Map.of()));

    Machine ordinary = refused(SimulatedSettings.load(SimulatedChain.settings()));

    assertThat(reasonOf(ordinary)).contains("only to enclaves").doesNotContain("KMS_PEER_SIGNER");
  }

  @Test
  void successorOfAnObservingImageIsToldToListIt() {
    KmsConfig former = image(Map.of("KMS_PEER_ATTESTATION", "observe"));
    String measurement = SimulatedEnclaves.image(former).measurement().toString();
    serving(1, former);

    assertThat(reasonOf(refused(image(Map.of()))))
        .contains("its image is " + measurement, "that measurement in KMS_PEER_PREDECESSORS");
    assertThat(reasonOf(refused(image(Map.of("KMS_PEER_REFUSED", measurement)))))
        .as("beside a peer that lacks the secret too")
        .contains("which is in KMS_PEER_REFUSED")
        .doesNotContain("that measurement in");

    Machine successor = nodes.add(image(Map.of("KMS_PEER_PREDECESSORS", measurement)));
    successor.start();
    nodes.becomes(successor::isOpen);
  }

  @Test
  void successorOfAnImageWithoutASignerIsToldOfTheCustodians() {
    KmsConfig former = image(Map.of());
    String measurement = SimulatedEnclaves.image(former).measurement().toString();
    Machine old = serving(1, former);

    Machine successor = refused(image(Map.of("KMS_PEER_PREDECESSORS", measurement)));

    assertThat(reasonOf(successor)).contains("Without that signature, custodians must give");
    nodes.recover(successor, old.node().custody().requireFile(), custodians, 1, 2);
    nodes.becomes(successor::isOpen);
  }

  @Test
  void enclaveBesideOrdinaryMachinesIsToldToObserve() {
    Map<String, String> settings = SimulatedChain.settings();
    settings.put("KMS_BOOTSTRAP", "generate");
    serving(1, SimulatedSettings.load(settings));

    assertThat(reasonOf(refused(image(Map.of()))))
        .contains("KMS_PEER_ATTESTATION=observe")
        .doesNotContain("KMS_POST_QUANTUM", "KMS_PEER_PREDECESSORS");
  }

  /** Takes the image's rules for the secret. Simulated URLs are plain, unlike an enclave's. */
  private KmsConfig image(Map<String, String> more) {
    Map<String, String> arguments = ImageSettings.requiredArguments(custodians);
    arguments.putAll(more);
    Map<String, String> image =
        new HashMap<>(ImageSettings.of(Path.of("server-config"), arguments));
    image.put("KMS_ATTESTATION_ROOT", SimulatedEnclaves.AUTHORITY.root());
    KmsConfig plain = SimulatedEnclaves.trusting(NO_JOURNAL);
    return TestSettings.replacing(
        plain, NodeSettings.load(image).config().secret(), plain.sync(), plain.store());
  }

  private Machine serving(int count, KmsConfig config) {
    for (int i = 0; i < count; i++) {
      nodes.add(config);
    }
    return nodes.serving().machines().get(0);
  }

  private Machine refused(KmsConfig config) {
    Machine node = nodes.add(config);
    node.start();
    nodes.pass(MINUTES);
    assertThat(node.isClosedFor(Reason.SECRET_REFUSED)).as(reasonOf(node)).isTrue();
    assertThat(node.offeredSecret()).isEmpty();
    return node;
  }

  private static String reasonOf(Machine node) {
    return node.node().gate().state().toString();
  }

  private AppClient.Reply call(
      AppClient app, Machine node, String method, String route, ObjectNode body) {
    return nodes.within(app.process(), () -> app.call(node, method, route, body));
  }

  private int pay(AppClient app, Machine node, int nonce) {
    ObjectNode body = new Payments("payer", 100, 86_400).pay(nonce, 100);
    return call(app, node, "POST", "/kms/sign", body).status();
  }
}
