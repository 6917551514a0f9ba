package io.novakms.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.Wallet;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.ScriptedProvider;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code audit --all-members} needs the log of every wallet that was a member in the time. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class FormerMembersTest {
  private static final Wallet FORMER = Wallet.parse("0x" + "fa".repeat(20));
  private static final String MISSING = FORMER + ": the logs have nothing of this former member";

  @TempDir private Path directory;
  private DevChain chain;
  private ClusterOnAnvil cluster;
  private BigInteger former;
  private Path logs;
  private Instant whileMember;
  private Instant afterRemoval;

  @BeforeEach
  void replaceAMember(Anvil anvil) throws IOException {
    chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, directory);
    former =
        chain.registerInstance(
            chain.kmsAppId(),
            DevChain.FIRST_VERSION,
            NewInstance.verified(FORMER, "http://127.0.0.1:1", new byte[1]));
    whileMember = nextSecond();
    chain.setInstanceStatus(former, InstanceStatus.STOPPED);
    afterRemoval = nextSecond();
    logs = Files.createDirectory(directory.resolve("logs"));
    String log = logs.resolve("audit.log").toString();
    cluster
        .add()
        .start(Map.of("MASTER_SECRET_HEX", "5a".repeat(32), "AUDIT_LOG", log))
        .awaitGate("open");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void removedMemberCountsOnlyInTheTimeOfItsMembership() {
    Result missing = audit("--since", whileMember);
    assertFails(missing, MISSING);
    assertThat(missing.err()).contains("Add its log, or pass a --since after its removal");
    audit("--since", afterRemoval).ok();
    assertThat(audit("--since=2020-01-01", "--until=2020-01-02").err()).doesNotContain(MISSING);

    chain.setInstanceStatus(former, InstanceStatus.ACTIVE);
    chain.setInstanceStatus(former, InstanceStatus.STOPPED);

    assertFails(audit("--since", afterRemoval), MISSING);
  }

  @Test
  void logOfARemovedMemberMustEndWithItsStop() throws IOException {
    String start = event(1, "node.start");
    Path log = Files.writeString(logs.resolve("former.log"), start);
    assertFails(audit("--since", whileMember), "nothing proves that the node answered no request");
    assertFails(audit(), "nothing proves that the node answered no request");
    audit("--since", afterRemoval).ok();

    Files.writeString(log, start + event(2, "node.stop"));

    audit("--since", whileMember).ok();
  }

  @Test
  void providerMayLimitTheBlocksOfAQuery() {
    chain.rpc().call("anvil_mine", "0x44c", "0x0");
    try (ScriptedProvider provider = refusingEvents(blocks -> blocks > 600)) {
      Result result = audit("--since", whileMember, "--rpc", provider.url());

      assertFails(result, MISSING);
      assertThat(result.err()).doesNotContain("unknown");
      audit("--since", afterRemoval, "--rpc", provider.url()).ok();
    }
  }

  @Test
  void logIsNotProvenCompleteWithoutTheTimeOfTheRemoval() {
    try (ScriptedProvider provider = refusingEvents(blocks -> true)) {
      Result result = audit("--since", afterRemoval, "--rpc", provider.url());

      assertFails(result, MISSING);
      assertThat(result.err()).contains("the times of their removals are unknown");
    }
  }

  /** That registry returns zeros for an unknown app, and its events are not ours. */
  @Test
  void absentEventsProveNothingOnThePlatformsRegistry() {
    String unknownApp = Long.toHexString(Long.MAX_VALUE);
    ObjectNode zeros = ScriptedProvider.result("0x" + "00".repeat(31) + "20" + "00".repeat(512));
    try (ScriptedProvider provider = ScriptedProvider.inFrontOf(chain.rpc().url())) {
      provider.changeEach(
          (call, answer) -> call.toString().contains(unknownApp) ? zeros.deepCopy() : answer);

      assertFails(audit("--since", afterRemoval, "--rpc", provider.url()), "platform's registry");
    }
  }

  private ScriptedProvider refusingEvents(LongPredicate blocks) {
    ScriptedProvider provider = ScriptedProvider.inFrontOf(chain.rpc().url());
    ObjectNode refusal = ScriptedProvider.error(-32602, "the range is too large", null);
    provider.changeEach(
        (call, answer) ->
            call.path("method").asString().equals("eth_getLogs") && blocks.test(blocksOf(call))
                ? refusal.deepCopy()
                : answer);
    return provider;
  }

  private static long blocksOf(JsonNode call) {
    return Long.decode(call.at("/params/0/toBlock").asString())
        - Long.decode(call.at("/params/0/fromBlock").asString());
  }

  /**
   * Begins a new second of the chain's time, and returns it. That time is ahead of the clock,
   * because the running node's log proves nothing about the time before its start.
   */
  private Instant nextSecond() {
    JsonNode head = chain.rpc().call("eth_getBlockByNumber", "latest", false);
    long ahead = Instant.now().plus(Duration.ofMinutes(10)).getEpochSecond();
    long next = Math.max(Long.decode(head.path("timestamp").asString()), ahead) + 1;
    chain.rpc().call("evm_mine", next);
    return Instant.ofEpochSecond(next);
  }

  private String event(int seq, String name) {
    return "{\"time\":\"%s\",\"seq\":%s,\"node\":\"%s\",\"run\":\"a\",\"previous_end\":\"none\",\"event\":\"%s\"}\n"
        .formatted(whileMember.minusSeconds(60), seq, FORMER, name);
  }

  private Result audit(Object... options) {
    Stream<Object> command = Stream.of("audit", "--all-members", logs);
    return cluster.shell().run(Stream.concat(command, Stream.of(options)).toArray());
  }

  private static void assertFails(Result result, String cause) {
    assertThat(result.err()).contains(cause);
    assertThat(result.status()).isEqualTo(1);
  }
}
