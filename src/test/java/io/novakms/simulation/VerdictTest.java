package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.peer.Service;
import io.novakms.peer.ServiceVerdict;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares a node's verdict with what an app then gets there, for every service. */
@Tag("ci")
class VerdictTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Payments KEY = new Payments("budgeted", 100, 300);

  @AutoClose private ChangingCluster cluster;
  private Machine a;
  private Machine b;
  private Machine c;
  private int calls;

  @Test
  void oneMemberDownStopsNothing() {
    start(Map.of());
    c.kill();
    cluster.pass(MINUTE);

    expect(a, "Serving");
  }

  @Test
  void memberThatRestartsWithoutAJournalLeavesOnlyPlainWrites() {
    start(Map.of("KMS_DATA_DIR", "none"));
    c.kill();
    b.kill();
    b.start();
    cluster.pass(MINUTE.multipliedBy(2));

    for (Machine node : List.of(a, b)) {
      ServiceVerdict verdict =
          expect(
              node,
              "No reads",
              Service.READS,
              Service.CONDITIONAL_WRITES,
              Service.PAYMENTS,
              Service.LOCKS);
      assertThat(verdict.claims().get(Service.PAYMENTS).orElseThrow().code())
          .isEqualTo("not_caught_up");
    }
  }

  @Test
  void claimsNeedAMajorityEvenIfPlainWritesDoNot() {
    start(Map.of("KMS_WRITE_CONCERN", "local"));
    b.kill();
    c.kill();
    cluster.pass(MINUTE);

    expect(a, "Limited", Service.CONDITIONAL_WRITES, Service.PAYMENTS, Service.LOCKS);
  }

  @Test
  void writeConcernAllStopsNeitherPaymentsNorLocks() {
    start(Map.of("KMS_WRITE_CONCERN", "all"));
    c.kill();
    cluster.pass(MINUTE);

    expect(a, "No writes", Service.WRITES, Service.CONDITIONAL_WRITES);
    assertThat(cluster.status(a).at("/node/write_concern").asString()).isEqualTo("all");
  }

  @Test
  void nativeMemberStopsConditionalWritesAndTheFirstLock() {
    start(Map.of());
    cluster.nodes().addLegacyMember();
    cluster.pass(MINUTE.multipliedBy(3));

    expect(a, "Limited", Service.CONDITIONAL_WRITES, Service.LOCKS);
  }

  @Test
  void readsWorkAfterARestoreWhileAMemberStaysDown() {
    start(Map.of("KMS_EMPTY_START", "ask"));
    Remedies operator = new Remedies(cluster);
    BackupCalls.Backup backup = operator.backUp(a);
    cluster.machines().forEach(Machine::kill);
    for (Machine node : List.of(a, b)) {
      node.disk().removeAll();
      node.start();
    }
    cluster.pass(MINUTE);
    assertThat(operator.restore(a, backup)).isTrue();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(checkedVerdict(a).reads()).isEmpty();
    assertThat(checkedVerdict(b).reads()).isEmpty();
  }

  @Test
  void verdictIsTrueAfterARestartBesideAMemberThatIsDown() {
    start(Map.of());
    c.kill();
    b.kill();
    b.start();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(checkedVerdict(a).outcomes()).isEqualTo(checkedVerdict(b).outcomes());
  }

  private void start(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(Map.of("KMS_DATA_DIR", "/data"));
    settings.putAll(more);
    cluster = new ChangingCluster(7, 3, settings);
    a = cluster.machines().get(0);
    b = cluster.machines().get(1);
    c = cluster.machines().get(2);
    ok(cluster.put(a, "kept", "v", false));
    cluster.pass(MINUTE);
  }

  private ServiceVerdict expect(Machine node, String headline, Service... failing) {
    ServiceVerdict verdict = checkedVerdict(node);
    assertThat(refused(verdict)).containsExactly(failing);
    assertThat(verdict.headline()).isEqualTo(headline);
    return verdict;
  }

  private ServiceVerdict checkedVerdict(Machine node) {
    ServiceVerdict verdict =
        ServiceVerdict.parse(cluster.status(node).at("/node/verdict")).orElseThrow();
    assertThat(Stream.of(Service.values()).filter(service -> !call(node, service).isOk()))
        .as("the calls that fail beside %s", verdict)
        .containsExactlyElementsOf(refused(verdict));
    return verdict;
  }

  private static List<Service> refused(ServiceVerdict verdict) {
    return Stream.of(Service.values())
        .filter(service -> verdict.outcomes().get(service).isPresent())
        .toList();
  }

  private AppClient.Reply call(Machine node, Service service) {
    LockCalls owner = new LockCalls(cluster);
    String name = "call-" + ++calls;
    return switch (service) {
      case KEYS -> owner.use(node, "/kms/derive", LockCalls.object().put("path", name));
      case READS -> cluster.get(node, "kept", false);
      case WRITES -> cluster.put(node, name, "v", false);
      case CONDITIONAL_WRITES -> cluster.put(node, name, "v", true);
      case PAYMENTS -> owner.use(node, "/kms/sign", KEY.pay(calls, 1));
      case LOCKS -> owner.disable(node, name);
    };
  }
}
