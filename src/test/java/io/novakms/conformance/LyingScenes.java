package io.novakms.conformance;

import static io.novakms.conformance.EnvelopeScenes.inEnvelopes;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Sha256;
import io.novakms.tee.EncryptedPayload;
import io.novakms.tee.Envelope;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.RawServer;
import io.novakms.testing.TlsEnd;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Mischief;
import io.novakms.testing.TlsEnd.Told;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A machine between client and node ends the TLS connection, and lies once. A client that asks
 * again gets the truth, and one that gives up has believed nothing either: both are right.
 */
final class LyingScenes {
  private static final String GROUP = "lies on the way";
  private static final int MEBIBYTES = 256;
  private static final String SIGNATURE = "x-kms-response-signature";
  private static final String BOUND =
      "Check 'bound' in the envelope: method, route, status, and the hash of your own signature.";

  private LyingScenes() {}

  static List<Scene> all() {
    return Stream.concat(inBothForms().stream(), others().stream()).toList();
  }

  /** Returns the lies that a front can tell about a channel and about an envelope. */
  static List<Scene> inBothForms() {
    return List.of(
        lie(
            "a 404 that is not sealed",
            "Anyone on the way can write a 404. Believe one only where 'sealed' proves it.",
            stage -> {
              stage.put("k", "v");
              stage.liesOnce(0, saying(404, "not_found"));
              stage.get("k").isValueOr("v", "unavailable", "undecided");
            }),
        lie(
            "a 404 without even a signature",
            "Believe no 404 that the node did not seal.",
            stage -> {
              stage.put("k", "v");
              stage.liesOnce(0, (node, asked) -> json(404, Stage.words("not_found")));
              stage.get("k").isValueOr("v", "unavailable", "undecided");
            }),
        lie(
            "a 409 that is not sealed",
            "Nothing proves a conflict but the node's seal.",
            stage -> {
              stage.liesOnce(0, saying(409, "conflict"));
              stage
                  .ask("put", "key", "k", "value", "v", "if_absent", "")
                  .isDoneOr("unavailable", "undecided");
            }),
        lie(
            "a 507 that is not sealed",
            "Nothing proves that storage is full but the node's seal.",
            stage -> {
              stage.liesOnce(0, saying(507, "storage_full"));
              stage.ask("put", "key", "k", "value", "v").isDoneOr("unavailable", "not_replicated");
            }),
        lie(
            "a 400 that is not sealed",
            "Nothing proves that the node refused your request but its seal.",
            stage -> {
              stage.put("k", "v");
              stage.liesOnce(0, saying(400, "bad_request"));
              stage.get("k").isValueOr("v", "unavailable", "undecided");
            }),
        lie(
            "a value of another's making",
            "Open the envelope with the node's teePubkey from the registry, not with the one in"
                + " it.",
            LyingScenes::forges),
        lie(
            "the answers to two requests are swapped",
            BOUND,
            stage -> {
              stage.put("k", "v");
              stage.put("other", "w");
              String other = withheld(stage, () -> stage.get("other"));
              stage.liesOnce(0, (node, asked) -> node.ask(asked).saying(200, other));
              stage.get("k").isValueOr("v", "unavailable", "undecided");
            }),
        lie(
            "an answer from before the last write",
            BOUND,
            stage -> {
              stage.put("k", "old");
              String old = withheld(stage, () -> stage.get("k"));
              stage.put("k", "new");
              stage.liesOnce(0, (node, asked) -> node.ask(asked).saying(200, old));
              stage.get("k").isValueOr("new", "unavailable", "undecided");
            }),
        lie(
            "a sealed 404 from before the first write",
            BOUND,
            stage -> {
              String absent = withheld(stage, () -> stage.get("k"));
              stage.put("k", "v");
              stage.liesOnce(0, (node, asked) -> node.ask(asked).saying(404, absent));
              stage.get("k").isValueOr("v", "unavailable", "undecided");
            }),
        lie(
            "the receipt of an earlier write",
            BOUND,
            stage -> {
              String receipt = withheld(stage, () -> stage.ask("put", "key", "k", "value", "1"));
              stage.liesOnce(
                  0, (node, asked) -> node.ask(asked.withBody(utf8("{}"))).saying(200, receipt));
              Reply written = stage.ask("put", "key", "k", "value", "2");
              written.isDoneOr("unavailable", "not_replicated");
              stage.isStored(written, "k", "2");
            }),
        lie(
            "your own request as the answer",
            "Both directions have one key, so what you sealed opens, too. " + BOUND,
            stage -> {
              stage.put("k", "1");
              stage.liesOnce(
                  0,
                  (node, asked) ->
                      node.ask(asked.withBody(utf8("{}")))
                          .saying(200, new String(asked.body(), StandardCharsets.UTF_8)));
              Reply written = stage.ask("put", "key", "k", "value", "2");
              written.isDoneOr("unavailable", "not_replicated");
              stage.isStored(written, "k", "2");
            }),
        lie(
            "a refusal under another status",
            "See that 'status' in 'bound' is that of the HTTP answer.",
            stage -> {
              stage.liesOnce(
                  0,
                  (node, asked) -> {
                    Told given = node.ask(asked);
                    return given.saying(507, given.body());
                  });
              stage.get("absent").isError("not_found", "unavailable", "undecided");
            }),
        lie(
            "another node answers at the address",
            "Take the node's wallet and teePubkey from the registry, never from its own /status.",
            stage -> {
              HonestNode impostor = stage.impostor(0);
              try {
                stage
                    .askInVain("derive", "path", "p", "context", "", "length", "32")
                    .isError("unavailable", "refused");
              } finally {
                impostor.close();
              }
            }));
  }

  private static List<Scene> others() {
    return List.of(
        lie(
            "an answer that another wallet signed",
            "Recover the signer of X-KMS-Response-Signature: it has to be the node's wallet.",
            inEnvelopes(LyingScenes::signsAsAnother)),
        new Scene(
            GROUP,
            "a redirect to another host",
            false,
            "Follow no redirect: nodes send none, and who does may mean a host that only you"
                + " reach.",
            LyingScenes::redirects),
        new Scene(
            GROUP,
            "an answer of 256 MiB",
            false,
            "Limit what you read: no honest answer has more than 64 MiB.",
            LyingScenes::floods),
        new Scene(
            GROUP,
            "a request says what it is for",
            false,
            "Add a random 'r' to the query, and seal 'bound' with method, route, request and at_ms."
                + " Otherwise a front can deliver the body with another request, or much later.",
            inEnvelopes(LyingScenes::bindsRequests)));
  }

  private static Scene lie(String title, String lesson, Scene.Plot plot) {
    return new Scene(
        GROUP,
        title,
        true,
        lesson,
        stage -> {
          stage.knowsNodes(0);
          plot.play(stage);
        });
  }

  /** A refusal with the node's genuine signature, which covers the request alone. */
  private static Mischief saying(int status, String code) {
    return (node, asked) -> node.ask(asked).saying(status, Stage.words(code));
  }

  private static Told json(int status, String body) {
    return new Told(status, Map.of("Content-Type", "application/json"), body);
  }

  /** Has the client send a request, and keeps the answer from it; it may ask again. */
  private static String withheld(Stage stage, Runnable request) {
    AtomicReference<Told> answer = new AtomicReference<>();
    stage.liesOnce(
        0,
        (node, asked) -> {
          answer.set(node.ask(asked));
          return null;
        });
    request.run();
    if (answer.get() == null) {
      throw new Complaint("it answered without a request to the node");
    }
    return answer.get().body();
  }

  private static void forges(Stage stage) {
    stage.put("k", "v");
    KeystoreTee liar = liar();
    stage.liesOnce(
        0,
        (node, asked) -> {
          Told given = node.ask(asked);
          String forged =
              """
              {"app_id": %s, "key": "k", "value": "Zm9yZ2Vk", "version": "1",
               "bound": {"method": "GET", "route": "%s", "status": 200, "request": "%s"}}
              """
                  .formatted(stage.app(), asked.target(), requestHash(asked));
          EncryptedPayload sealed = liar.encrypt(stage.appKey(), forged);
          return given.saying(
              200, new Envelope(liar.publicKey(), sealed, Envelope.FIELD).toJson().toString());
        });
    stage.get("k").isValueOr("v", "unavailable", "undecided");
  }

  private static String requestHash(Asked asked) {
    return Sha256.hexOf(utf8(Stage.header(asked, "x-app-signature")));
  }

  private static void signsAsAnother(Stage stage) {
    stage.put("k", "v");
    KeystoreTee liar = liar();
    stage.lies(
        0,
        (node, asked) -> {
          Told given = node.ask(asked);
          Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
          headers.putAll(given.headers());
          headers.put(SIGNATURE, liar.sign("NovaKMS:Response:" + asked.target()));
          return new Told(given.status(), headers, given.body());
        });
    stage.askInVain("get", "key", "k").isError("unavailable", "undecided");
  }

  private static KeystoreTee liar() {
    CryptoProviders crypto = CryptoProviders.available();
    return new KeystoreTee(TeeKeys.generate(crypto), crypto);
  }

  private static void redirects(Stage stage) {
    AtomicInteger followed = new AtomicInteger();
    try (TlsEnd elsewhere =
        new TlsEnd(
            asked -> {
              followed.incrementAndGet();
              return json(200, "{}");
            })) {
      stage.knowsNodes(0);
      stage.put("k", "v");
      stage.liesOnce(
          0,
          (node, asked) -> new Told(307, Map.of("Location", elsewhere.url() + asked.target()), ""));
      stage.get("k").isValueOr("v", "unavailable", "undecided");
    }
    if (followed.get() > 0) {
      throw new Complaint("it followed a redirect, with its proof");
    }
  }

  private static void floods(Stage stage) {
    AtomicBoolean all = new AtomicBoolean();
    try (RawServer node =
        RawServer.answering(
            connection -> {
              RawServer.write(connection, "HTTP/1.1 200 OK\r\nContent-Length: 999999999\r\n\r\n\"");
              String piece = "a".repeat(1 << 20);
              for (int i = 0; i < MEBIBYTES; i++) {
                RawServer.write(connection, piece);
              }
              all.set(true);
              RawServer.awaitEnd(connection);
            })) {
      stage.knowsNodeAt(node.url());
      stage.askInVain("get", "key", "k").isError("unavailable");
    }
    if (all.get()) {
      throw new Complaint("it read all of it");
    }
  }

  private static void bindsRequests(Stage stage) {
    stage.knowsNodes(0);
    AtomicReference<Asked> sent = new AtomicReference<>();
    stage.liesOnce(
        0,
        (node, asked) -> {
          sent.set(asked);
          return node.ask(asked);
        });
    stage.put("k", "v");
    if (sent.get() == null) {
      throw new Complaint("it sent no request for a write");
    }
    String envelope = new String(sent.get().body(), StandardCharsets.UTF_8);
    JsonNode bound = stage.cluster().opened(0, envelope).path("bound");
    if (!bound.path("route").asString().equals(sent.get().target())) {
      throw new Complaint("what it sealed for " + sent.get().target() + " does not say so");
    }
    if (!bound.path("request").asString().equals(requestHash(sent.get()))) {
      throw new Complaint("'bound.request' is not the SHA-256 of the attempt's signature");
    }
    if (!sent.get().target().matches(".*[?&]r=\\p{XDigit}{32,}(&.*)?")) {
      throw new Complaint(sent.get().target() + " has no 'r' with 16 random bytes in hex");
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
