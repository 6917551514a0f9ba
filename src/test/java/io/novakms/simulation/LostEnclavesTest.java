package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Whole nodes whose TEE makes new keys at each start, as in an enclave. What outlives them is what
 * is on their disks, and the custodians.
 */
@Tag("ci")
class LostEnclavesTest {
  private static final int NODES = 3;
  private static final int VALUES = 12;
  private static final Duration RETENTION = Duration.ofMinutes(10);

  private final TestCustodians custodians = new TestCustodians(3);
  private final QuietNodes nodes = new QuietNodes(1, NODES, settings());
  private final List<Machine> machines = nodes.machines();
  private final AppClient app = nodes.app();
  private final Map<String, String> answered = new TreeMap<>();

  @BeforeEach
  void clusterServes() {
    nodes.serving();
    for (int i = 0; i < VALUES; i++) {
      put(machines.get(i % NODES), "key-" + i, "value " + i);
    }
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  @Test
  void allThatWasAnsweredIsThereOnceCustodiansGaveTheSecretBack() {
    CustodyFile file = machines.get(1).node().custody().requireFile();

    machines.forEach(Machine::kill);
    machines.forEach(this::replaceKeys);
    machines.forEach(Machine::start);
    allClose(Reason.SECRET_LOST);
    nodes.recover(machines.get(0), file, custodians, 1, 3);
    nodes.becomes(() -> machines.stream().allMatch(Machine::isOpen));

    for (Machine machine : machines) {
      answered.forEach((key, value) -> assertThat(read(machine, key)).isEqualTo(value));
    }
    nodes.becomes(() -> get(machines.get(2), "never-written").status() == 404);
  }

  /** For longer than members remember deletions; the registry lists the lost ones meanwhile. */
  @Test
  void allIsThereWhereItTookLongToRegisterTheNewEnclaves() {
    CustodyFile file = machines.get(1).node().custody().requireFile();
    List<Wallet> lost = machines.stream().map(Machine::wallet).toList();
    nodes.pass(Duration.ofMinutes(2));
    machines.forEach(Machine::kill);
    machines.forEach(Machine::renewKeys);
    machines.forEach(Machine::forgetSecrets);
    machines.forEach(Machine::start);
    nodes.pass(RETENTION.multipliedBy(2));
    allClose(Reason.NOT_REGISTERED);

    machines.forEach(nodes::register);
    lost.forEach(nodes.chain()::leave);
    allClose(Reason.SECRET_LOST);
    nodes.recover(machines.get(0), file, custodians, 1, 2);
    nodes.becomes(() -> machines.stream().allMatch(Machine::isOpen));
    // The members that opened last still have to catch up.
    nodes.pass(Duration.ofSeconds(2));

    for (Machine machine : machines) {
      answered.forEach((key, value) -> assertThat(read(machine, key)).isEqualTo(value));
    }
  }

  @Test
  void enclaveThatRestartsAgainAndAgainLeavesNothingBehind() {
    Machine machine = machines.get(2);
    for (int start = 0; start < 3; start++) {
      machine.kill();
      replaceKeys(machine);
      machine.start();
      nodes.becomes(machine::isOpen);
      nodes.pass(Duration.ofMinutes(4));
    }

    answered.forEach((key, value) -> assertThat(read(machine, key)).isEqualTo(value));
    assertThat(
            machine.disk().files().stream()
                .filter(name -> name.endsWith(".segment"))
                .map(name -> name.substring(0, "journal-".length() + 16))
                .distinct())
        .containsExactly("journal-" + machine.wallet().address().substring(2, 18));
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(custodians.asSettings());
    settings.put("TOMBSTONE_RETENTION_MS", Long.toString(RETENTION.toMillis()));
    settings.put("KMS_DATA_DIR", "/data");
    return settings;
  }

  private void replaceKeys(Machine machine) {
    nodes.chain().leave(machine.wallet());
    machine.renewKeys();
    machine.forgetSecrets();
    nodes.register(machine);
  }

  private void allClose(Reason reason) {
    nodes.becomes(() -> machines.stream().allMatch(machine -> machine.isClosedFor(reason)));
  }

  private void put(Machine machine, String key, String value) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("key", key);
    body.put("value", Base64.getEncoder().encodeToString(value.getBytes()));
    assertThat(
            nodes.within(app.process(), () -> app.call(machine, "PUT", "/kms/data", body)).status())
        .isEqualTo(200);
    answered.put(key, value);
  }

  private String read(Machine machine, String key) {
    AppClient.Reply reply = get(machine, key);
    assertThat(reply.status()).as(machine.name() + " " + key).isEqualTo(200);
    return new String(Base64.getDecoder().decode(reply.body().path("value").asString()));
  }

  private AppClient.Reply get(Machine machine, String key) {
    return nodes.within(app.process(), () -> app.get(machine, "/kms/data?key=" + key));
  }
}
