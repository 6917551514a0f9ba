package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.SecretHash;
import io.novakms.registry.ScriptedProvider;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.ObjectNode;

/** After a fault that lasts hundreds of ticks, a cluster opens without an operator. */
@Tag("ci")
class LongFaultsTest {
  private static final int NODES = 2;
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final Duration FAULT = TICK.multipliedBy(300);
  private static final Duration MAX_RECOVERY = Duration.ofMinutes(3);
  private static final String SEND = "eth_sendRawTransaction";

  /** Fees rise quickly enough to reach their maximum during the fault. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "KMS_NODE_TICK_SECONDS", Long.toString(TICK.toSeconds()), "CHAIN_RESUBMIT_SECONDS", "15");

  enum Fault {
    TRANSACTIONS_RESET(atProviders(LongFaultsTest::resetTransactions)),
    TRANSACTIONS_FORGOTTEN(answering(SEND, ScriptedProvider.result("0x00"))),
    TRANSACTIONS_UNCONFIRMED(answering(SEND, ScriptedProvider.nullResult())),
    TRANSACTIONS_UNDERPRICED(refusing("transaction underpriced")),
    TRANSACTIONS_REFUSED(refusing("the sequencer is paused")),
    TRANSACTIONS_LIMITED(answering(SEND, ScriptedProvider.error(429, "too many requests", ""))),
    NO_ETHER(answering("eth_getBalance", ScriptedProvider.result("0x0"))),
    WRONG_NONCE(answering("eth_getTransactionCount", ScriptedProvider.result("0x63"))),
    PROVIDERS_SILENT(atProviders(provider -> provider.silence(Long.MAX_VALUE))),
    PROVIDERS_STUCK(atProviders(provider -> provider.stick(Long.MAX_VALUE))),
    NODES_SEPARATED(LongFaultsTest::separate);

    private final Consumer<QuietNodes> begin;

    Fault(Consumer<QuietNodes> begin) {
      this.begin = begin;
    }
  }

  @ParameterizedTest
  @EnumSource
  void newClusterOpens(Fault fault) {
    try (QuietNodes nodes = new QuietNodes(fault.ordinal(), NODES, SETTINGS)) {
      fault.begin.accept(nodes);
      nodes.machines().forEach(Machine::start);
      nodes.pass(FAULT);
      assertThat(nodes.machines()).anyMatch(node -> !node.isOpen());

      assertRecovers(nodes, () -> nodes.machines().stream().allMatch(Machine::isOpen));
    }
  }

  @ParameterizedTest
  @EnumSource
  void rotationCompletes(Fault fault) {
    try (ChangingCluster cluster = new ChangingCluster(fault.ordinal(), NODES, SETTINGS)) {
      List<Machine> members = cluster.members();
      SecretHash next = new Rotator(cluster).prepare(members.get(0)).candidate().hash();
      fault.begin.accept(cluster.nodes());
      cluster.nodes().chain().resetHash();
      cluster.pass(FAULT);

      assertRecovers(
          cluster.nodes(), () -> members.stream().allMatch(node -> Rotator.serves(node, next)));
    }
  }

  private static void assertRecovers(QuietNodes nodes, BooleanSupplier isServing) {
    atProviders(SimulatedProvider::recover).accept(nodes);
    nodes.network().mendAll();
    long end = nodes.now();
    nodes.becomes(isServing);
    assertThat(Duration.ofNanos(nodes.now() - end)).isLessThan(MAX_RECOVERY);
  }

  private static void resetTransactions(SimulatedProvider provider) {
    provider.silence(Long.MAX_VALUE);
    provider.resetConnections(true);
    provider.letThrough(request -> !request.contains(SEND));
  }

  private static void separate(QuietNodes nodes) {
    String first = nodes.machines().get(0).name();
    String second = nodes.machines().get(1).name();
    nodes.network().cut(new Network.Link(first, second));
    nodes.network().cut(new Network.Link(second, first));
  }

  private static Consumer<QuietNodes> refusing(String message) {
    return answering(SEND, ScriptedProvider.error(-32000, message, ""));
  }

  private static Consumer<QuietNodes> answering(String method, ObjectNode answer) {
    return atProviders(provider -> provider.answerAlways(method, answer));
  }

  private static Consumer<QuietNodes> atProviders(Consumer<SimulatedProvider> change) {
    return nodes -> {
      for (int number = 1; number <= NODES; number++) {
        change.accept(nodes.provider(number));
      }
    };
  }
}
