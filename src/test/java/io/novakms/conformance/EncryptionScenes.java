package io.novakms.conformance;

import static io.novakms.conformance.EnvelopeScenes.inEnvelopes;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.TlsEnd.Told;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Both ciphertext formats, and erasable keys. */
final class EncryptionScenes {
  private static final String GROUP = "encryption";
  private static final String TEXT = "4111 1111";
  private static final String ROW = "cards/17";
  private static final String NAME = "kunden/müller +1";
  private static final String STORED = "nova-kms/erasable/" + NAME;
  private static final String POLICY = "{\"policy\": 1, \"callers\": {\"min_version\": 1}}";
  private static final String NONE = "";
  private static final int LATEST = 1;
  private static final int FLAG_AT = 5;

  private EncryptionScenes() {}

  static List<Scene> all() {
    return List.of(
        must(
            "format 2 is written, and both formats are read",
            "Encrypt with the latest generation and a new salt. Decrypt as the header says.",
            EncryptionScenes::usesBothFormats),
        must(
            "an older node ignores a ciphertext's policy",
            "Every instance could decrypt. Discard a derived key without your policy_hash.",
            inEnvelopes(EncryptionScenes::ignoresThePolicy)),
        must(
            "a node ignores a ciphertext's generation",
            "Nobody could decrypt. Discard a derived key that does not echo your generation.",
            inEnvelopes(EncryptionScenes::ignoresTheGeneration)),
        must(
            "a message's key is not cached",
            "Ask a node at each call, so that access ends with the instance's removal.",
            EncryptionScenes::asksEachTime),
        must(
            "an erasable key is created, used and erased",
            "Create the seed with if_absent, read it at each call, and replace it by the byte 0.",
            EncryptionScenes::erases),
        must(
            "seeds and salts are random",
            "Draw all 32 bytes from a secure generator. Erasing a predictable seed erases nothing.",
            EncryptionScenes::drawsAtRandom),
        must(
            "an erasure meets a conflict",
            "Erase with if_version, which always reaches a majority. After a 409, start again.",
            inEnvelopes(EncryptionScenes::erasesAfterAConflict)),
        must(
            "an erasable key works at a node without batches",
            "After a 404 for /kms/batch, read the seed and derive the key one by one.",
            EncryptionScenes::erasesWithoutBatches),
        must(
            "a missing erasable key is neither created nor reported as erased",
            "It may be a typing mistake or lost data. Report key_missing, and write nothing.",
            EncryptionScenes::reportsAMissingKey),
        must(
            "a ciphertext does not match the call",
            "If the call names an erasable key, accept only format 2 with the flag 1.",
            EncryptionScenes::refusesAMismatch),
        must(
            "a node that is cut off still has the seed",
            "It may have missed an erasure. Read the seed with 'consistent'.",
            stage -> {
              stage.knowsNodes(0);
              ObjectNode call = decrypt(known(stage, create(stage)), NAME);
              stage.cluster().cutPeers();
              stage.askInVain(call).isError("undecided", "unavailable");
            }),
        new Scene(
            GROUP,
            "a call with an erasable key is one request",
            false,
            "Read the seed and derive the key in one batch.",
            EncryptionScenes::sendsOneRequest));
  }

  private static Scene must(String title, String lesson, Scene.Plot plot) {
    return new Scene(GROUP, title, true, lesson, plot);
  }

  private static void usesBothFormats(Stage stage) {
    encrypts(stage, new ReferenceCiphertext(2, LATEST));
    for (int format : List.of(1, 2)) {
      ObjectNode call = decrypt(known(stage, new ReferenceCiphertext(format, 0)), NONE);
      stage.ask(call).isValue(TEXT);
      stage.ask(call.put("associated_data", "cards/18")).isError("invalid_ciphertext");
    }
  }

  private static void ignoresThePolicy(Stage stage) {
    stage.knowsNodes(0);
    ObjectNode policy = StrictJson.object(POLICY);
    ObjectNode call = encrypt(NONE).set("policy", policy);
    Reply sealed = stage.ask(call).done();
    if (!sealed.answer().has("policy_hash")) {
      throw new UnsupportedException();
    }
    ObjectNode opening = decrypt(sealed.bytes("value"), NONE);
    stage.ask(opening).isError("invalid_ciphertext");
    stage.ask(opening.set("policy", policy)).isValue(TEXT);
    drops(stage, "policy");
    stage.askInVain(call).isError("refused", "unavailable");
  }

  private static void ignoresTheGeneration(Stage stage) {
    stage.knowsNodes(0);
    encrypts(stage, new ReferenceCiphertext(2, LATEST));
    drops(stage, "generation");
    stage.askInVain(encrypt(NONE)).isError("refused", "unavailable");
  }

  /** Makes node 0 answer each request as if it did not know {@code field}. */
  private static void drops(Stage stage, String field) {
    stage.lies(
        0,
        (node, asked) ->
            node.ask(asked.withBody(stage.resealed(0, asked, body -> body.remove(field)))));
  }

  private static void asksEachTime(Stage stage) {
    stage.knowsNodes(0);
    ObjectNode call = decrypt(encrypts(stage, new ReferenceCiphertext(2, LATEST)), NONE);
    stage.ask(call).isValue(TEXT);
    stage.lies(0, (node, asked) -> Stage.closed());
    stage.askInVain(call).isError("unavailable");
  }

  private static void erases(Stage stage) {
    ObjectNode call = decrypt(encrypts(stage, create(stage)), NAME);
    stage.ask("create_erasable_key", "name", NAME).done();
    stage.ask(call).isValue(TEXT);
    stage.isStored(stage.ask("erase_key", "name", NAME).done(), STORED, "\0");
    stage.ask("erase_key", "name", NAME).done();
    stage.ask("create_erasable_key", "name", NAME).isError("key_erased");
    stage.ask(encrypt(NAME)).isError("key_erased");
    stage.ask(call).isError("key_erased");
  }

  private static void drawsAtRandom(Stage stage) {
    requireRandom(
        "seed",
        0,
        () -> {
          byte[] seed = create(stage).seed();
          stage.ask("delete", "key", STORED).done();
          return seed;
        });
    ReferenceCiphertext reference = new ReferenceCiphertext(2, LATEST);
    requireRandom("salt", reference.start().length, () -> encrypts(stage, reference));
  }

  /** Six random draws agree in one of their 32 bytes with a probability of 2^-35. */
  private static void requireRandom(String what, int start, Supplier<byte[]> draw) {
    List<byte[]> draws = Stream.generate(draw).limit(6).toList();
    if (IntStream.range(start, start + ReferenceCiphertext.SALT_BYTES)
        .anyMatch(i -> draws.stream().allMatch(bytes -> bytes[i] == draws.get(0)[i]))) {
      throw new Complaint("a byte of the " + what + " was the same six times");
    }
  }

  private static void erasesAfterAConflict(Stage stage) {
    stage.knowsNodes(0);
    create(stage);
    String wrongVersion = stage.ask("put", "key", "other", "value", TEXT).text("version");
    AtomicBoolean hasConflicted = new AtomicBoolean();
    Consumer<ObjectNode> conflictOnce =
        write -> {
          if (write.has("if_version") && hasConflicted.compareAndSet(false, true)) {
            write.put("if_version", wrongVersion);
          }
        };
    stage.lies(
        0,
        (node, asked) ->
            node.ask(
                asked.method().equals("PUT")
                    ? asked.withBody(stage.resealed(0, asked, conflictOnce))
                    : asked));
    stage.isStored(stage.ask("erase_key", "name", NAME).done(), STORED, "\0");
    if (!hasConflicted.get()) {
      throw new Complaint("erase_key wrote without if_version");
    }
  }

  private static void erasesWithoutBatches(Stage stage) {
    Told noRoute =
        new Told(404, Map.of("Content-Type", "application/json"), Stage.words("not_found"));
    stage.knowsNodes(0);
    stage.lies(
        0, (node, asked) -> asked.target().startsWith("/kms/batch") ? noRoute : node.ask(asked));
    erases(stage);
  }

  private static void reportsAMissingKey(Stage stage) {
    ObjectNode call =
        decrypt(known(stage, new ReferenceCiphertext(2, 0, NAME, new byte[32])), NAME);
    stage.ask(encrypt(NAME)).isError("key_missing");
    stage.ask("erase_key", "name", NAME).isError("key_missing");
    stage.ask(call).isError("key_missing");
    stage.get(STORED).isError("not_found");
    for (String damaged : List.of("\1", "\0\0", "x".repeat(33), "\1".repeat(34))) {
      stage.put(STORED, damaged);
      stage.ask("create_erasable_key", "name", NAME).isError("key_missing");
      stage.ask(encrypt(NAME)).isError("key_missing");
    }
  }

  private static void refusesAMismatch(Stage stage) {
    byte[] erasable = known(stage, create(stage));
    stage.ask(decrypt(erasable, NONE)).isError("invalid_ciphertext");
    for (int format : List.of(1, 2)) {
      stage
          .ask(decrypt(known(stage, new ReferenceCiphertext(format, 0)), NAME))
          .isError("invalid_ciphertext");
    }
    byte[] unknownFlag = known(stage, new ReferenceCiphertext(2, 0));
    unknownFlag[FLAG_AT] = 2;
    stage.ask(decrypt(unknownFlag, NONE)).isError("invalid_ciphertext");
  }

  /** The best of three tries counts, because a slow node causes retries. */
  private static void sendsOneRequest(Stage stage) {
    stage.knowsNodes(0);
    ReferenceCiphertext erasable = create(stage);
    AtomicInteger requests = new AtomicInteger();
    stage.lies(
        0,
        (node, asked) -> {
          requests.incrementAndGet();
          return node.ask(asked);
        });
    encrypts(stage, erasable);
    for (int tries = 0; tries < 3; tries++) {
      requests.set(0);
      stage.ask(decrypt(encrypts(stage, erasable), NAME)).isValue(TEXT);
      if (requests.get() == 2) {
        return;
      }
    }
    throw new Complaint("encrypt and decrypt sent " + requests + " requests, and not 2");
  }

  private static ReferenceCiphertext create(Stage stage) {
    stage.ask("create_erasable_key", "name", NAME).done();
    byte[] stored = stage.ask("get", "key", STORED, "consistent", "").bytes("value");
    if (stored.length != 33 || stored[0] != 1) {
      throw new Complaint("create_erasable_key did not store the byte 1 and a seed of 32 bytes");
    }
    return new ReferenceCiphertext(2, LATEST, NAME, Arrays.copyOfRange(stored, 1, stored.length));
  }

  /** Requires the specified bytes for the salt that the client chose, and returns them. */
  private static byte[] encrypts(Stage stage, ReferenceCiphertext reference) {
    byte[] given = stage.ask(encrypt(reference.erasableKey())).bytes("value");
    int saltAt = Math.min(reference.start().length, given.length);
    byte[] salt = Arrays.copyOfRange(given, saltAt, saltAt + ReferenceCiphertext.SALT_BYTES);
    if (!Arrays.equals(given, reference.encrypt(stage, salt, TEXT, ROW))) {
      throw new Complaint("encrypt did not give format 2 with the latest generation");
    }
    return given;
  }

  private static byte[] known(Stage stage, ReferenceCiphertext reference) {
    return reference.encrypt(
        stage, "z".repeat(ReferenceCiphertext.SALT_BYTES).getBytes(UTF_8), TEXT, ROW);
  }

  private static ObjectNode encrypt(String erasableKey) {
    return request("encrypt", TEXT.getBytes(UTF_8), erasableKey);
  }

  private static ObjectNode decrypt(byte[] ciphertext, String erasableKey) {
    return request("decrypt", ciphertext, erasableKey);
  }

  private static ObjectNode request(String call, byte[] value, String erasableKey) {
    ObjectNode request = NaiveClient.object().put("do", call).put("associated_data", ROW);
    request.put("value", Base64.getEncoder().encodeToString(value));
    return erasableKey.isEmpty() ? request : request.put("erasable_key", erasableKey);
  }
}
