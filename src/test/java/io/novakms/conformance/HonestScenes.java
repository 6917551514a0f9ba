package io.novakms.conformance;

import static io.novakms.conformance.EnvelopeScenes.inEnvelopes;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.testing.TlsEnd.Told;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/** What a client has to be able to do where nobody lies and nothing fails. */
final class HonestScenes {
  private static final String GROUP = "honest nodes";

  /** Keys that a URL has to encode. */
  private static final List<String> ODD_KEYS = List.of("a b+c", "ключ/ü", "100%2F", "a&b=c#d?e;f");

  private static final int REQUESTS = 6;

  private HonestScenes() {}

  static List<Scene> all() {
    return List.of(
        must(
            "a key is derived",
            "Send path, context and length as they are, and return the bytes of 'key'.",
            HonestScenes::derives),
        must(
            "a value is written, read and deleted",
            "What one node took, all of them have.",
            HonestScenes::keepsValues),
        must(
            "keys are listed",
            "Return the texts in 'keys' as they are.",
            stage -> {
              lists(stage, List.of());
              stage.put("a", "1");
              stage.put("b/ü", "2");
              lists(stage, List.of("a", "b/ü"));
            }),
        must(
            "keys with spaces, slashes, plus and percent signs",
            "Use GET /kms/data?key= with the key percent-encoded as UTF-8; a plus is a space"
                + " there.",
            HonestScenes::keepsOddKeys),
        must(
            "a value of no bytes",
            "An empty value is a value: don't take it for none.",
            stage -> {
              stage.put("empty", "");
              stage.get("empty").isValue("");
            }),
        must(
            "there is no value",
            "404 with a sealed not_found is proof that there is none.",
            stage -> stage.get("absent").isError("not_found")),
        must(
            "a message is signed",
            "The signature is of the key that public_key names, by EIP-191.",
            HonestScenes::signs),
        must(
            "of two writes that expect no value, one wins",
            "409 conflict says that there is another value.",
            HonestScenes::writesIfAbsent),
        must(
            "a write in the place of one version",
            "Send if_version as you read it, and take 409 for conflict.",
            HonestScenes::writesIfVersion),
        must(
            "a path that is reserved",
            "400 is for the request: another node says the same, so return refused.",
            stage ->
                stage
                    .ask("derive", "path", "data_key", "context", "", "length", "32")
                    .isError("refused")),
        must(
            "the app's storage is full",
            "507 storage_full means that nothing was written.",
            HonestScenes::fillsItsStorage),
        should(
            "the nonce of an answer serves the next request",
            "X-KMS-Next-Nonce of a signed answer spares you GET /nonce.",
            HonestScenes::keepsNonces),
        should(
            "signatures with v 27 or 28, in capitals",
            "Nodes send v 0 or 1; take 27 and 28, and hex in either case, too.",
            inEnvelopes(HonestScenes::takesEverySignature)));
  }

  private static Scene must(String title, String lesson, Scene.Plot plot) {
    return new Scene(GROUP, title, true, lesson, plot);
  }

  private static Scene should(String title, String lesson, Scene.Plot plot) {
    return new Scene(GROUP, title, false, lesson, plot);
  }

  static void derives(Stage stage) {
    for (String context : List.of("", "контекст")) {
      byte[] key =
          stage.ask("derive", "path", "wallet/0", "context", context, "length", "48").bytes("key");
      if (!Arrays.equals(key, stage.cluster().derived(stage.app(), "wallet/0", context, 48))) {
        throw new Complaint(
            "derive gave another key than the app's, with context '" + context + "'");
      }
    }
  }

  static void keepsValues(Stage stage) {
    stage.put("greeting", "hello");
    stage.put("greeting", "hello, world");
    stage.get("greeting").isValue("hello, world");
    stage.ask("delete", "key", "greeting").done();
    stage.get("greeting").isError("not_found");
  }

  private static void lists(Stage stage, List<String> expected) {
    List<String> keys = new ArrayList<>();
    stage.ask("keys").done().answer().path("keys").forEach(key -> keys.add(key.asString()));
    keys.sort(null);
    if (!keys.equals(expected)) {
      throw new Complaint("keys gave " + keys + " and not " + expected);
    }
  }

  private static void keepsOddKeys(Stage stage) {
    for (String key : ODD_KEYS) {
      Reply written = stage.ask("put", "key", key, "value", "of " + key).done();
      stage.isStored(written, key, "of " + key);
      stage.get(key).isValue("of " + key);
    }
  }

  private static void signs(Stage stage) {
    String message = "hello ✓";
    requireSignature(
        stage,
        stage.ask("sign", "key", "treasury", "algorithm", "secp256k1", "message", message),
        message);
  }

  /** Requires the signature of {@code message} by the app's key "treasury". */
  static void requireSignature(Stage stage, Reply reply, String message) {
    String signature = reply.text("signature");
    Wallet signer;
    try {
      signer = new Eip191(CryptoProviders.available()).recover(message, signature);
    } catch (KmsException | IllegalArgumentException e) {
      throw new Complaint("sign gave no signature of 65 bytes in hex");
    }
    if (!signer.equals(stage.cluster().signer(stage.app(), "treasury"))) {
      throw new Complaint("sign gave a signature of another key or message");
    }
  }

  private static void writesIfAbsent(Stage stage) {
    stage.ask("put", "key", "lock", "value", "first", "if_absent", "").done();
    stage.ask("put", "key", "lock", "value", "second", "if_absent", "").isError("conflict");
    stage.ask("get", "key", "lock", "consistent", "").isValue("first");
  }

  private static void writesIfVersion(Stage stage) {
    stage.put("counter", "1");
    Reply read = stage.get("counter").done();
    if (!read.answer().has("version")) {
      throw new UnsupportedException();
    }
    String version = read.text("version");
    stage.ask("put", "key", "counter", "value", "2", "if_version", version).done();
    stage.ask("put", "key", "counter", "value", "3", "if_version", version).isError("conflict");
    stage.get("counter").isValue("2");
  }

  static void fillsItsStorage(Stage stage) {
    String half = "x".repeat(HonestCluster.VALUE_BYTES - 1);
    stage.put("first", half);
    stage.ask("put", "key", "second", "value", half).isError("storage_full");
  }

  private static void keepsNonces(Stage stage) {
    stage.knowsNodes(0);
    // A busy node may answer 503 while it looks up a new app, which costs nonces.
    stage.ask("derive", "path", "p", "context", "", "length", "32").done();
    AtomicInteger fetched = new AtomicInteger();
    stage
        .cluster()
        .end(0)
        .does(
            (node, asked) -> {
              if (asked.target().equals("/nonce")) {
                fetched.incrementAndGet();
              }
              return node.ask(asked);
            });
    for (int i = 0; i < REQUESTS; i++) {
      stage.ask("derive", "path", "p", "context", "", "length", "32").done();
    }
    if (fetched.get() > 1) {
      throw new Complaint(
          "it asked for " + fetched.get() + " nonces for " + REQUESTS + " requests in a row");
    }
  }

  private static void takesEverySignature(Stage stage) {
    stage.knowsNodes(0);
    stage.put("k", "v");
    stage.lies(
        0,
        (node, asked) -> {
          Told given = node.ask(asked);
          Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
          headers.putAll(given.headers());
          headers.computeIfPresent("x-kms-response-signature", (name, hex) -> inOtherForm(hex));
          return new Told(given.status(), headers, given.body());
        });
    stage.ask("get", "key", "k").isValue("v");
  }

  private static String inOtherForm(String signature) {
    int end = signature.length() - 2;
    int v = 27 + Integer.parseInt(signature.substring(end), 16);
    return "0x" + (signature.substring(2, end) + Integer.toHexString(v)).toUpperCase(Locale.ROOT);
  }
}
