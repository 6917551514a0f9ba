package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.key;
import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.text;
import static io.novakms.simulation.DataCalls.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** One node's clock is wrong by less than {@code MAX_CLOCK_SKEW_MS}. */
@Tag("ci")
class SkewedClocksTest {
  private static final List<Integer> ERRORS_MS = List.of(-20_000, -2_000, -200, 200, 5_000, 20_000);

  private DataCalls calls;

  @AfterEach
  void end() {
    calls.close();
  }

  @Test
  void laterWriteWinsEvenIfItsNodeHasNotSeenTheEarlierOne() {
    calls = new DataCalls(3);
    calls.separate(0, 1);
    for (int errorMs : ERRORS_MS) {
      calls.node(1).clock().setOffset(Duration.ofMillis(errorMs));
      int ahead = errorMs > 0 ? 1 : 0;

      ok(calls.send(ahead, value("k" + errorMs, "earlier")));
      ok(calls.send(1 - ahead, value("k" + errorMs, "later")));

      assertThat(text(calls.read(2, "k" + errorMs))).as("%d ms", errorMs).isEqualTo("later");
    }
  }

  @Test
  void laterDeletionWinsEvenIfItsNodeHasNotSeenTheEarlierWrite() {
    calls = new DataCalls(3);
    ok(calls.send(0, value("k", "first").put("write_concern", "all")));
    calls.separate(0, 1);
    calls.node(1).clock().setOffset(Duration.ofMillis(240));

    ok(calls.send(1, value("k", "earlier")));
    ok(calls.send(0, key("k")));

    assertThat(calls.read(2, "k").status()).isEqualTo(404);
  }

  @Test
  void lockIsHeldForItsTtlWhicheverNodeGrantsIt() {
    calls = new DataCalls(3);
    for (int errorMs : ERRORS_MS) {
      calls.node(1).clock().setOffset(Duration.ofMillis(errorMs));
      for (int granting = 0; granting < 2; granting++) {
        ObjectNode lock = value(errorMs + "/" + granting, "").put("if_absent", true);
        ok(calls.send(granting, lock.put("ttl_ms", 3_000)));

        calls.nodes.pass(Duration.ofSeconds(2));
        assertThat(calls.send(1 - granting, lock).status()).as("%d ms", errorMs).isEqualTo(409);

        calls.nodes.pass(Duration.ofSeconds(2));
        ok(calls.send(1 - granting, lock));
      }
    }
  }

  @Test
  void nodeThatCannotBeOutvotedNamesTheClocks() {
    calls = new DataCalls(2);
    calls.node(1).clock().setOffset(Duration.ofSeconds(20));

    Reply reply = calls.send(1, value("k", "").put("if_absent", true));

    assertThat(reply.code()).isEqualTo("undecided");
    assertThat(reply.message()).contains("clock");
  }

  @Test
  void concurrentWritesToOneKeyAtAllNodesAreAllAcknowledged() {
    calls = new DataCalls(3);
    calls.node(1).clock().setOffset(Duration.ofMillis(100));
    List<CompletableFuture<Reply>> writes = new ArrayList<>();

    for (int i = 0; i < 90; i++) {
      writes.add(calls.begin(i % 3, calls.once(value("k", "v" + i)), Duration.ofMillis(3L * i)));
    }

    writes.forEach(write -> ok(calls.await(write)));
  }
}
