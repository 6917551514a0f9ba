package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.journal.Forgery;
import io.novakms.model.Wallet;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.Payments;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** What a node does with the intact records of a damaged journal. The retention is four minutes. */
@Tag("ci")
class SalvageTest {
  private static final List<String> KEYS = List.of("k0", "k1", "k2", "k3", "k4");

  @AutoClose private ChangingCluster cluster;
  private Machine first;

  /** The damage hits an unrelated record, long before the deletions. No deletion is unreadable. */
  @Test
  void supersededJournalBringsNoDeletedValueBack() throws IOException {
    start(3);
    int unrelated = place(() -> ok(cluster.put(first, "unrelated", "v", false)));
    KEYS.forEach(key -> ok(cluster.put(first, key, "v", false)));
    pass(5);

    // An enclave restarts, and its new wallet is registered before the old one is removed.
    first.kill();
    flip(unrelated);
    Wallet former = first.wallet();
    first.renewKeys();
    first.forgetSecrets();
    cluster.nodes().register(first);
    first.start();
    pass(70);
    cluster.nodes().chain().leave(former);
    pass(60);
    cluster.awaitSettled();

    KEYS.forEach(key -> ok(call("DELETE", "/kms/data", DataCalls.key(key))));
    pass(900);

    // It restarts again, while another member is down for 90 seconds.
    Machine down = cluster.machines().get(2);
    down.kill();
    first.kill();
    cluster.renewWallet(first);
    first.start();
    pass(90);
    down.start();
    pass(200);

    Machine healthy = cluster.machines().get(1);
    assertThat(KEYS.stream().filter(key -> cluster.get(healthy, key, true).isOk()).toList())
        .as("deleted keys that a member which never stopped returns")
        .isEmpty();
    assertThat(read("unrelated")).isEqualTo("v");
  }

  /** The directory is emptied under a node in debt, which then restarts without its .debt file. */
  @Test
  void salvagedRecordsNeverAppearWithoutTheirDebt() throws IOException {
    start(1);
    byte[] secret = InsecureSecretAccess.bytes(first.offeredSecret().orElseThrow().secret());
    Payments key = new Payments("payer", 100, 86_400);
    int charge = place(() -> ok(call("POST", "/kms/sign", key.pay(1, 100))));
    ok(cluster.put(first, "later", "v", false));
    pass(10);

    first.kill();
    flip(charge);
    startEnclave(secret);
    first.disk().removeAll();
    pass(40);
    first.kill();
    for (String name : first.disk().files()) {
      if (name.endsWith(".debt")) {
        first.disk().delete(name);
      }
    }
    startEnclave(secret);

    assertThat(call("POST", "/kms/sign", key.pay(2, 100)).status())
        .as("a second full payment, without consent; the later value is %s", read("later"))
        .isEqualTo(503);
  }

  @Test
  void replacedValueIsNotServedWithoutConsent() throws IOException {
    start(1);
    ok(cluster.put(first, "password", "old", false));
    int change = place(() -> ok(cluster.put(first, "password", "new", false)));
    ok(cluster.put(first, "later", "v", false));
    pass(10);

    first.kill();
    flip(change);
    first.start();
    pass(70);

    assertThat(read("password")).as("the value after put(old), put(new)").isEqualTo("status 503");
  }

  /** Copying 5 MB to two members takes longer than a consent without a backup may. */
  @Test
  void oneRestoreReachesDamagedMembersOverSlowLinks() {
    start(3);
    for (int i = 0; i < 7; i++) {
      ok(cluster.put(first, "large" + i, "v".repeat(700_000), false));
      pass(2);
    }
    ok(cluster.put(first, "last", "v", false));
    pass(10);
    Remedies operator = new Remedies(cluster);
    BackupCalls.Backup backup = operator.backUp(first);
    cluster.machines().forEach(Machine::kill);
    for (Machine node : cluster.machines()) {
      for (String segment : node.disk().segments()) {
        Forgery.framesOver(100_000, node.disk().content(segment))
            .forEach(at -> node.disk().flip(segment, at + 500));
      }
    }
    cluster.reconnect();
    cluster.machines().forEach(Machine::start);
    pass(70);
    cluster.nodes().network().spread(Duration.ofMillis(200), 2);

    assertThat(operator.restore(first, backup)).isTrue();

    pass(30);
    assertThat(cluster.machines()).allMatch(node -> cluster.get(node, "last", false).isOk());
  }

  private void start(int size) {
    Map<String, String> settings =
        Map.of(
            "KMS_DATA_DIR", "/data",
            "KMS_EMPTY_START", "ask",
            "KMS_NODE_TICK_SECONDS", "10",
            "TOMBSTONE_RETENTION_MS", "240000");
    cluster = new ChangingCluster(77, size, settings);
    first = cluster.machines().get(0);
  }

  private void startEnclave(byte[] secret) {
    cluster.renewWallet(first);
    first.start();
    pass(70);
    MasterSecret again = MasterSecret.of(secret.clone());
    first.node().secret().recovered(again, again.hash());
    pass(40);
  }

  /** Returns a place inside the record that {@code write} appends to the first segment. */
  private int place(Runnable write) throws IOException {
    pass(1);
    byte[] bytes = new byte[1 << 16];
    try (var file = first.disk().open(first.disk().segments().get(0))) {
      file.read(0, bytes, 0, bytes.length);
    }
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    write.run();
    return end + 60;
  }

  private void flip(int place) throws IOException {
    try (var file = first.disk().open(first.disk().segments().get(0))) {
      byte[] one = new byte[1];
      file.read(place, one, 0, 1);
      one[0] ^= 1;
      file.write(place, one, 0, 1);
      file.sync();
    }
  }

  private String read(String key) {
    Reply reply = cluster.get(first, key, false);
    return reply.isOk() ? DataCalls.text(reply) : "status " + reply.status();
  }

  private Reply call(String method, String route, ObjectNode body) {
    AppClient app = cluster.app();
    return cluster.nodes().within(app.process(), () -> app.call(first, method, route, body));
  }

  private void pass(int seconds) {
    cluster.pass(Duration.ofSeconds(seconds));
  }
}
