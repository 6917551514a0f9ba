package io.novakms.simulation;

import io.novakms.message.RecentWrites;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.simulation.RegisterHistory.Call;
import io.novakms.simulation.RegisterHistory.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Clients that retry write to one key and read it. All attempts of a call count as one operation,
 * and a single order must explain all outcomes in real time, whatever the nodes' clocks say.
 */
final class RegisterEpisode {
  private static final Duration SETTLING = Duration.ofSeconds(25);

  private final DataCalls calls;
  private final Chance chance;
  private final String key;
  private final RegisterHistory history;
  private final Map<String, Integer> uids = new HashMap<>();
  private final List<String> versions = new ArrayList<>();
  private final Map<Call, String> conflicts = new HashMap<>();
  private final List<Call> repeatable = new ArrayList<>();
  private final Map<Call, ObjectNode> bodies = new HashMap<>();
  private int made;
  private int reads;

  RegisterEpisode(DataCalls calls, Chance chance, String key) {
    this.calls = calls;
    this.chance = chance;
    this.key = key;
    this.history = new RegisterHistory(key);
  }

  /** Makes some calls at about the same time, and lets all their attempts end. */
  void play() {
    List<Kind> kinds =
        chance.oneOf(
            List.of(
                List.of(Kind.PUT),
                List.of(Kind.PUT, Kind.PUT, Kind.DELETE),
                List.of(Kind.SWAP, Kind.DELETE),
                List.of(Kind.PUT, Kind.DELETE, Kind.SWAP, Kind.SWAP, Kind.REMOVE)));
    int paceMs = chance.oneOf(List.of(10, 150, 600, 2_000));
    double readShare = chance.oneOf(List.of(0.0, 0.5, 1.0));
    for (int i = chance.between(3, 9); i > 0; i--) {
      write(chance.oneOf(kinds));
      calls.nodes.pass(Duration.ofMillis(1 + chance.below(paceMs)));
      if (chance.once(readShare)) {
        read();
      }
      calls.nodes.pass(Duration.ofMillis(1 + chance.below(paceMs)));
    }
    calls.nodes.pass(Duration.ofSeconds(1));
    read();
    calls.nodes.pass(SETTLING);
  }

  /** Pushes all entries out of the key's history, by requests that are refused. */
  void crowd() {
    for (int i = 0; i <= RecentWrites.MOST; i++) {
      ObjectNode refused = calls.once(DataCalls.key(key).put("if_version", "none"));
      calls.send(0, DataCalls.retry(refused));
    }
  }

  /**
   * Repeats the conditional writes that were applied; a refusal then contradicts the earlier
   * outcome.
   */
  Optional<String> repeat() {
    for (Call call : repeatable) {
      Reply reply = calls.send(anyNode(), DataCalls.retry(bodies.get(call)));
      if (reply.status() == 409 || reply.status() == 404) {
        return Optional.of(reply.status() + " for the repetition of " + call + " in " + history);
      }
    }
    return Optional.empty();
  }

  /** Sends a different write under an id that was used; if it is acknowledged, it must be seen. */
  void reuseId() {
    repeatable.stream()
        .map(call -> bodies.get(call).path("id"))
        .findFirst()
        .ifPresent(
            id -> {
              Call call = new Call(Kind.PUT, ++made, 0, false, calls.nodes.now());
              Reply reply = calls.send(anyNode(), value(call).set("id", id));
              if (reply.status() != 400) {
                int answer = reply.isOk() ? RegisterHistory.DONE : RegisterHistory.UNKNOWN;
                history.add(call).answered(answer, calls.nodes.now());
              }
            });
  }

  /** Reads the key a last time, and returns what no order explains. */
  Optional<String> check() {
    // A read that begins at the instant of the last answer would count as concurrent with it.
    calls.nodes.pass(Duration.ofMillis(1));
    read();
    calls.nodes.pass(Duration.ofSeconds(4));
    conflicts.forEach(
        (call, version) -> {
          if (uids.containsKey(version) || version.isEmpty()) {
            call.answer = uids.getOrDefault(version, 0);
          } else {
            // It met a value that nobody has seen; all that is known is that it had no effect.
            history.calls().remove(call);
          }
        });
    return history.isExplained() ? Optional.empty() : Optional.of("no order explains " + history);
  }

  /** Returns how many calls got an outcome. */
  long outcomes() {
    return history.calls().stream().filter(call -> call.answered < Long.MAX_VALUE).count();
  }

  private void write(Kind kind) {
    boolean namesVersion = kind == Kind.REMOVE || kind == Kind.SWAP && chance.once(0.4);
    if (namesVersion && versions.isEmpty()) {
      return;
    }
    String version = namesVersion ? versions.get(versions.size() - 1) : "";
    Call call = new Call(kind, ++made, uids.getOrDefault(version, 0), false, calls.nodes.now());
    ObjectNode body = kind == Kind.PUT || kind == Kind.SWAP ? value(call) : DataCalls.key(key);
    if (namesVersion) {
      body.put("if_version", version);
    } else if (kind == Kind.SWAP) {
      body.put("if_absent", true);
    }
    calls.once(body);
    if (body.has("id") && chance.once(0.5)) {
      // As clients of release 1.0.0 send it.
      body.remove("once");
    }
    bodies.put(history.add(call), body);
    new RetryingCall(calls, chance.of("call " + made), body, reply -> ended(call, reply)).attempt();
  }

  private void ended(Call call, Reply reply) {
    call.answered(RegisterHistory.DONE, calls.nodes.now());
    String version = reply.body().path("version").asString();
    if (reply.isOk()) {
      if (bodies.get(call).has("id")) {
        repeatable.add(call);
      }
      learn(version, call.uid);
    } else if (reply.status() == 409) {
      conflicts.put(call, version);
    } else {
      history.calls().remove(call);
    }
  }

  private void read() {
    Call call = new Call(Kind.READ, 0, 0, false, calls.nodes.now());
    int node = anyNode();
    boolean isConsistent = reads++ % 3 == 2;
    calls
        .nodes
        .begin(
            calls.app.process(),
            Duration.ZERO,
            () -> isConsistent ? calls.get(node, key) : calls.getByDefault(node, key))
        .thenAccept(
            reply -> {
              if (reply.isOk() || reply.status() == 404) {
                int uid = reply.isOk() ? Integer.parseInt(DataCalls.text(reply)) : 0;
                history.add(call).answered(uid, calls.nodes.now());
                learn(reply.body().path("version").asString(), uid);
              }
            });
  }

  private void learn(String version, int uid) {
    if (!version.isEmpty() && uids.putIfAbsent(version, uid) == null) {
      versions.add(version);
    }
  }

  private ObjectNode value(Call call) {
    return DataCalls.value(key, Integer.toString(call.uid));
  }

  private int anyNode() {
    return chance.below(calls.nodes.machines().size());
  }
}
