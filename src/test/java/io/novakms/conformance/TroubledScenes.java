package io.novakms.conformance;

import static io.novakms.conformance.EnvelopeScenes.inEnvelopes;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.RawServer;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Mischief;
import io.novakms.testing.TlsEnd.Node;
import io.novakms.testing.TlsEnd.Told;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Nodes that are closed, lost, slow, silent, old, busy or new. */
final class TroubledScenes {
  private static final String GROUP = "nodes in trouble";
  private static final Duration SLOW = Duration.ofMillis(1200);
  private static final Duration HEARD = Duration.ofSeconds(1);
  private static final int SECONDS_TO_WAIT = 1;
  private static final int MANY_REQUESTS = 60;
  private static final String DEADLINE =
      "Give up at the deadline that the caller gave, with unavailable: one for all nodes and"
          + " tries.";

  private TroubledScenes() {}

  static List<Scene> all() {
    return Stream.concat(others().stream(), inBothForms().stream()).toList();
  }

  /** Returns the scenes in which a client repeats a request, which each form does differently. */
  static List<Scene> inBothForms() {
    return List.of(
        must(
            "a node that restarted knows no nonce",
            "On 403 unauthorized with a kept nonce, get a fresh one from GET /nonce, and try"
                + " again.",
            stage -> {
              stage.knowsNodes(0);
              stage.put("k", "v");
              stage.cluster().restart(0);
              stage.get("k").isValue("v");
            }),
        must(
            "a write was taken, and its answer lost",
            "Send the write again: to repeat it is safe.",
            stage -> {
              stage.knowsNodes(0);
              stage.liesOnce(0, TroubledScenes::losesTheAnswer);
              Reply written = stage.ask("put", "key", "k", "value", "v");
              written.isDoneOr("unavailable", "not_replicated");
              stage.isStored(written, "k", "v");
            }),
        must(
            "a write with a condition was taken, and its answer lost",
            "Send the same 'id' again, and the write ends as if it had been sent once.",
            stage -> {
              stage.knowsNodes(0);
              stage.liesOnce(0, TroubledScenes::losesTheAnswer);
              Reply written = stage.ask("put", "key", "k", "value", "v", "if_absent", "");
              written.isDoneOr("unavailable", "undecided");
              stage.isStored(written, "k", "v");
            }),
        must(
            "the same, and another node is asked next",
            "Send the same 'id' to whichever node you ask, and the write ends as if it had been"
                + " sent once.",
            TroubledScenes::losesANodeWithTheAnswer));
  }

  private static List<Scene> others() {
    return List.of(
        must(
            "two of three nodes answer 503",
            "503 means to ask the next node.",
            stage -> {
              stage.put("k", "v");
              closeTwo(stage, (node, asked) -> Stage.closed());
              stage.get("k").isValue("v");
            }),
        must(
            "two of three nodes can't be reached",
            "Where no answer comes, ask the next node.",
            stage -> {
              stage.put("k", "v");
              closeTwo(stage, (node, asked) -> null);
              stage.get("k").isValue("v");
            }),
        must(
            "a proxy answers 502 in HTML",
            "An answer that is no JSON is none: ask again, or the next node.",
            stage -> {
              stage.put("k", "v");
              closeTwo(
                  stage,
                  (node, asked) ->
                      new Told(502, Map.of("Content-Type", "text/html"), "<h1>Bad Gateway</h1>"));
              stage.get("k").isValue("v");
            }),
        must(
            "no node serves",
            DEADLINE + " Wait longer after each round.",
            TroubledScenes::closesAll),
        must(
            "a silent node beside others",
            "Give each node a share of the deadline, and ask the next one.",
            stage -> {
              stage.put("k", "v");
              closeTwo(stage, TroubledScenes::silent);
              stage.askWithLittleTime("get", "key", "k").isValue("v");
            }),
        must(
            "every node is silent",
            DEADLINE,
            stage -> {
              Stage.all().forEach(i -> stage.lies(i, TroubledScenes::silent));
              stage.askInVain("get", "key", "k").isError("unavailable");
            }),
        must(
            "an answer that comes byte by byte, without end",
            "A time-out for each read is not enough: limit the whole request. " + DEADLINE,
            TroubledScenes::drips),
        must(
            "a slow node",
            "A late answer is an answer, while there is time.",
            stage -> {
              stage.knowsNodes(0);
              stage.put("k", "v");
              stage.lies(
                  0,
                  (node, asked) -> {
                    pause(SLOW);
                    return node.ask(asked);
                  });
              stage.get("k").isValue("v");
            }),
        must(
            "an old node alone says 404",
            "A node older than 'sealed' proves nothing by itself: believe most nodes, never one.",
            inEnvelopes(
                stage -> {
                  stage.put("k", "v");
                  closeTwo(stage, (node, asked) -> Stage.closed());
                  stage.lies(
                      2,
                      (node, asked) ->
                          asAnOldNode(node.ask(asked).saying(404, Stage.words("not_found"))));
                  stage.askInVain("get", "key", "k").isError("undecided", "unavailable");
                })),
        must(
            "a node comes back with other keys",
            "What is sealed for the old key is refused for ever: ask the next node.",
            stage -> {
              stage.put("k", "v");
              stage.replace(0);
              stage.get("k").isValue("v");
              stage.get("k").isValue("v");
            }),
        must(
            "the registry has the node's new keys",
            "Read the registry again where a node answers 403 to a fresh nonce: after an upgrade"
                + " every node has other keys.",
            TroubledScenes::readsTheRegistryAgain),
        should(
            "429 with Retry-After",
            "Wait for as many seconds as Retry-After says, or ask another node.",
            TroubledScenes::limitsTheRate),
        must(
            "a node that can't ask the others",
            "503 undecided is no 'not found': ask again until the deadline, then return undecided.",
            stage -> cutOff(stage, "undecided", "get", "key", "absent")),
        must(
            "a write that too few nodes hold",
            "503 not_replicated: the write may survive; return not_replicated at the deadline.",
            stage -> cutOff(stage, "not_replicated", "put", "key", "k", "value", "v")));
  }

  private static Scene must(String title, String lesson, Scene.Plot plot) {
    return new Scene(GROUP, title, true, lesson, plot);
  }

  private static Scene should(String title, String lesson, Scene.Plot plot) {
    return new Scene(GROUP, title, false, lesson, plot);
  }

  private static void closeTwo(Stage stage, Mischief how) {
    stage.lies(0, how);
    stage.lies(1, how);
  }

  /** Holds the request for longer than any client waits. */
  private static Told silent(Node node, Asked asked) {
    pause(Duration.ofMinutes(1));
    return null;
  }

  private static Told losesTheAnswer(Node node, Asked asked) {
    node.ask(asked);
    return null;
  }

  /**
   * Asks a node that reaches no other, and requires {@code error}: that is what the node answers.
   * Where it did so too late, the client may not have heard it.
   */
  private static void cutOff(Stage stage, String error, String what, String... fields) {
    stage.knowsNodes(0);
    AtomicLong refusedAt = new AtomicLong(Long.MAX_VALUE);
    AtomicBoolean isUndecided = new AtomicBoolean();
    stage.lies(
        0,
        (node, asked) -> {
          Told answer = node.ask(asked);
          isUndecided.compareAndSet(false, answer.body().contains("undecided"));
          if (answer.body().contains(error)) {
            refusedAt.compareAndSet(Long.MAX_VALUE, System.nanoTime());
          }
          return answer;
        });
    stage.cluster().cutPeers();
    Reply reply = stage.askInVain(what, fields);
    if (isUndecided.get() && reply.error().equals("undecided")) {
      // A write that is marked as a retry needs a majority, so the node itself said this.
      return;
    }
    if (System.nanoTime() - HEARD.toNanos() > refusedAt.get()) {
      reply.isError(error);
    } else {
      reply.isError(error, "unavailable");
    }
  }

  private static void closesAll(Stage stage) {
    AtomicInteger requests = new AtomicInteger();
    for (int number : Stage.all()) {
      stage.lies(
          number,
          (node, asked) -> {
            requests.incrementAndGet();
            return Stage.closed();
          });
    }
    stage.askInVain("get", "key", "k").isError("unavailable");
    if (requests.get() > MANY_REQUESTS) {
      throw new Complaint("it sent " + requests.get() + " requests while no node served");
    }
  }

  private static void losesANodeWithTheAnswer(Stage stage) {
    AtomicInteger lost = new AtomicInteger(-1);
    for (int number : Stage.all()) {
      stage.lies(
          number,
          (node, asked) ->
              lost.compareAndSet(-1, number)
                  ? losesTheAnswer(node, asked)
                  : lost.get() == number ? Stage.closed() : node.ask(asked));
    }
    Reply written = stage.ask("put", "key", "k", "value", "v", "if_absent", "");
    written.isDoneOr("unavailable", "undecided");
    stage.isStored(written, "k", "v");
  }

  static void pause(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }

  private static void drips(Stage stage) {
    try (RawServer node =
        RawServer.answering(
            connection -> {
              RawServer.write(connection, "HTTP/1.1 200 OK\r\nContent-Length: 1000000\r\n\r\n");
              RawServer.dripForEver(connection, " ");
            })) {
      stage.knowsNodeAt(node.url());
      stage.askInVain("get", "key", "k").isError("unavailable");
    }
  }

  /** Without what newer nodes put beside an error. */
  private static Told asAnOldNode(Told refusedAt) {
    ObjectNode body = StrictJson.object(refusedAt.body());
    body.remove("sealed");
    return refusedAt.saying(refusedAt.status(), body.toString());
  }

  private static void readsTheRegistryAgain(Stage stage) {
    int before = stage.cluster().rpc().requests();
    stage.knowsNodes(0);
    stage.put("k", "v");
    if (stage.cluster().rpc().requests() == before) {
      throw new UnsupportedException();
    }
    stage.replace(0);
    stage.get("k").isValue("v");
  }

  private static void limitsTheRate(Stage stage) {
    stage.knowsNodes(0);
    stage.put("k", "v");
    AtomicLong since = new AtomicLong();
    AtomicInteger early = new AtomicInteger();
    stage
        .cluster()
        .end(0)
        .does(
            (node, asked) -> {
              long now = System.nanoTime();
              since.compareAndSet(0, now);
              if (now - since.get() >= Duration.ofSeconds(SECONDS_TO_WAIT).toNanos()) {
                return node.ask(asked);
              }
              early.incrementAndGet();
              Map<String, String> headers = new TreeMap<>();
              headers.put("Content-Type", "application/json");
              headers.put("Retry-After", Integer.toString(SECONDS_TO_WAIT));
              return new Told(429, headers, Stage.words("rate_limited"));
            });
    stage.get("k").isValue("v");
    if (early.get() > 2) {
      throw new Complaint(
          "it sent " + early.get() + " requests while it was told to wait for a second");
    }
  }
}
