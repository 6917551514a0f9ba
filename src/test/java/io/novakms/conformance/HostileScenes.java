package io.novakms.conformance;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Random calls through a {@link HostileFront}. Each must return its own result or an error that is
 * true. The system property {@code kms.seed} chooses the calls and the tricks.
 */
final class HostileScenes {
  private static final String GROUP = "a hostile front";
  private static final int CALLS_PER_CLIENT = 15;
  private static final String LESSON =
      "Give every attempt a random query parameter 'r', and put the hash of its signature into"
          + " 'bound.request'. Report a write as refused only if nodes sealed a refusal of every"
          + " attempt that was sent.";

  private final Stage stage;
  private final Random random;
  private final HostileFront front;
  private List<KeyHistory> keys = List.of();
  private int calls;
  private int results;

  private HostileScenes(Stage stage, long seed) {
    this.stage = stage;
    this.random = new Random(seed);
    this.front = new HostileFront(new Random(random.nextLong()));
  }

  static List<Scene> all() {
    return List.of(
        scene("random tricks before one node", 6, 0),
        scene("random tricks before three nodes", 3, 0, 1, 2));
  }

  private static Scene scene(String title, int clients, int... nodes) {
    return new Scene(
        GROUP,
        title,
        true,
        LESSON,
        stage -> {
          long seed = Long.getLong("kms.seed", 1);
          HostileScenes play = new HostileScenes(stage, 2 * seed + nodes.length);
          try {
            play.run(clients, nodes);
          } catch (Complaint e) {
            throw new Complaint(
                "seed %d, call %d: %s. The front %s"
                    .formatted(seed, play.calls, e.getMessage(), play.front.tricks()));
          }
        });
  }

  private void run(int clients, int[] nodes) {
    Stage.all().forEach(node -> stage.cluster().end(node).does(front));
    for (int client = 0; client < clients; client++) {
      // New keys, because each write of unknown outcome widens what a key may hold.
      keys = List.of(new KeyHistory("a" + client), new KeyHistory("b" + client));
      stage.knowsNodes(nodes);
      for (int i = 0; i < CALLS_PER_CLIENT; i++) {
        call();
        checkStore();
      }
      front.releaseAll();
      checkStore();
    }
    if (results < calls / 4) {
      throw new Complaint("only " + results + " calls had a result");
    }
  }

  private void call() {
    front.beginCall();
    String word = "call-" + ++calls;
    KeyHistory key = keys.get(random.nextInt(keys.size()));
    try {
      Reply reply =
          switch (random.nextInt(12)) {
            case 0, 1 -> derive(word);
            case 2 -> sign(word);
            case 3, 4 -> get(key);
            case 5, 6 -> put(key, word, false);
            case 7, 8 -> put(key, word, true);
            case 9 -> delete(key);
            case 10 -> putMany(word);
            default -> getMany();
          };
      results += List.of("", "not_found", "conflict").contains(reply.error()) ? 1 : 0;
    } catch (UnsupportedException e) {
      // The client is judged by the calls that it has.
    }
  }

  private void checkStore() {
    keys.forEach(key -> key.saw("the cluster", stage.cluster().agreed(stage.app(), key.key())));
  }

  private Reply derive(String context) {
    Reply reply = stage.ask("derive", "path", "p", "context", context, "length", "32");
    byte[] expected = stage.cluster().derived(stage.app(), "p", context, 32);
    if (hasResult(reply) && !Arrays.equals(reply.bytes("key"), expected)) {
      throw new Complaint("derive gave the key of another call");
    }
    return reply;
  }

  private Reply sign(String message) {
    Reply reply =
        stage.ask("sign", "key", "treasury", "algorithm", "secp256k1", "message", message);
    if (hasResult(reply)) {
      HonestScenes.requireSignature(stage, reply, message);
    }
    return reply;
  }

  private Reply get(KeyHistory key) {
    Reply reply = stage.ask("get", "key", key.key(), "consistent", "");
    if (reply.error().equals("not_found")) {
      key.saw("get", Optional.empty());
    } else if (hasResult(reply)) {
      key.saw("get", Optional.of(new String(reply.bytes("value"), StandardCharsets.UTF_8)));
    }
    return reply;
  }

  private Reply put(KeyHistory key, String value, boolean ifAbsent) {
    Reply reply =
        ifAbsent
            ? stage.ask("put", "key", key.key(), "value", value, "if_absent", "")
            : stage.ask("put", "key", key.key(), "value", value);
    key.wrote(reply, Optional.of(value), ifAbsent);
    return reply;
  }

  private Reply delete(KeyHistory key) {
    Reply reply = stage.ask("delete", "key", key.key());
    key.wrote(reply, Optional.empty(), false);
    return reply;
  }

  /** Each value names its key, so that {@link #getMany} can tell them apart. */
  private Reply putMany(String word) {
    ObjectNode request = NaiveClient.object().put("do", "put_many");
    ObjectNode values = request.putObject("values");
    keys.forEach(key -> values.put(key.key(), base64(word + key.key())));
    Reply reply = stage.ask(request);
    if (hasResult(reply)) {
      keys.forEach(key -> key.wrote(reply, Optional.of(word + key.key()), false));
      return reply;
    }
    // The error is that of one write, and says nothing about the others.
    keys.forEach(key -> key.mayHaveWritten(word + key.key()));
    if (reply.error().equals("refused") && keys.stream().allMatch(key -> holds(key, word))) {
      throw new Complaint("put_many gave refused, although every value was stored");
    }
    return reply;
  }

  private boolean holds(KeyHistory key, String word) {
    return stage.cluster().agreed(stage.app(), key.key()).equals(Optional.of(word + key.key()));
  }

  /** This read is not consistent, so it may return any value that the key has ever held. */
  private Reply getMany() {
    ObjectNode request = NaiveClient.object().put("do", "get_many");
    keys.forEach(key -> request.withArray("keys").add(key.key()));
    Reply reply = stage.ask(request);
    if (hasResult(reply)) {
      for (KeyHistory key : keys) {
        JsonNode value = reply.answer().path("values").path(key.key());
        if (value.isString()) {
          key.requireOnceWritten(
              new String(Base64.getDecoder().decode(value.asString()), StandardCharsets.UTF_8));
        }
      }
    }
    return reply;
  }

  /** Returns false for an error that a front can cause, and rejects all other errors. */
  private static boolean hasResult(Reply reply) {
    reply.isDoneOr("unavailable", "undecided", "not_replicated", "refused");
    return reply.isDone();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
