package io.novakms.conformance;

import io.novakms.testing.TlsEnd.Told;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import tools.jackson.databind.node.ObjectNode;

/** The client calls the Capsule runtime's KMS routes, and the runtime calls the nodes. */
final class CapsuleScenes {
  private static final String GROUP = "Capsule mode";
  private static final boolean TRUSTING = true;
  private static final Told NOT_FOUND =
      new Told(404, Map.of("Content-Type", "text/html"), "<h1>Not Found</h1>");

  private CapsuleScenes() {}

  static List<Scene> all() {
    return List.of(
        must(
            "the runtime derives a key",
            "Send path, context and length to /v1/kms/derive, and return the bytes of 'key'.",
            TRUSTING,
            HonestScenes::derives),
        must(
            "the runtime writes, reads and deletes a value",
            "A missing key is HTTP 404 with found: false. Return not_found if the app trusts that.",
            TRUSTING,
            HonestScenes::keepsValues),
        must(
            "the runtime finds no value, without a proof",
            "The runtime believes any 404. Return undecided unless the app trusts absence.",
            !TRUSTING,
            stage -> {
              stage.put("k", "v");
              frontsSay404(stage);
              stage.get("k").isError("undecided");
            }),
        must(
            "the runtime gets 404 for a write",
            "'KMS HTTP 404' on a put means that it failed or is unknown. Never report success.",
            TRUSTING,
            stage -> {
              frontsSay404(stage);
              stage
                  .askInVain("put", "key", "k", "value", "v")
                  .isError("unavailable", "not_replicated", "undecided");
            }),
        must(
            "the runtime gets 404 for a deletion",
            "'KMS HTTP 404' on a delete does not show that the value is gone.",
            !TRUSTING,
            stage -> {
              stage.put("k", "v");
              frontsSay404(stage);
              stage.askInVain("delete", "key", "k").isError("unavailable", "undecided");
            }),
        must(
            "the runtime does not confirm a deletion of a value that it may still have",
            "After 'KMS HTTP 404', report not_found only if a read of the same key finds nothing.",
            TRUSTING,
            CapsuleScenes::losesDeletions),
        must(
            "the runtime does not confirm a write",
            "Report success only for success: true.",
            TRUSTING,
            stage -> {
              Told unconfirmed =
                  new Told(200, Map.of("Content-Type", "application/json"), "{\"success\":false}");
              stage.runtime().does((runtime, asked) -> unconfirmed);
              stage.askInVain("put", "key", "k", "value", "v").isError("unavailable");
              stage.askInVain("delete", "key", "k").isError("unavailable");
            }),
        must(
            "the runtime does not know generations",
            "It would return the key of generation 0. Refuse a call for any other.",
            TRUSTING,
            stage -> {
              ObjectNode call = NaiveClient.object().put("do", "derive_generation");
              call.put("path", "p").put("context", "").put("length", 32).put("generation", 1);
              stage.ask(call).isError("refused");
            }),
        must(
            "a key with a space, which the runtime cannot read",
            "The runtime reads 'a+b' if it is asked for 'a b'. Refuse such keys in get and put.",
            TRUSTING,
            stage -> {
              stage.put("a+b", "of another key");
              stage.ask("put", "key", "a b", "value", "v").isError("refused");
              stage.get("a b").isError("refused");
            }),
        must(
            "the runtime writes keys with slashes, plus and percent signs",
            "Send the key unchanged in the JSON body.",
            TRUSTING,
            stage -> {
              for (String key : List.of("b+c", "ключ/ü", "100%2F", "a&b=c#d?e;f")) {
                Reply written = stage.ask("put", "key", key, "value", "of " + key).done();
                stage.isStored(written, key, "of " + key);
              }
            }),
        must(
            "the runtime answers 503 with Retry-After",
            "This failure is transient. Try again or return unavailable, within the deadline.",
            TRUSTING,
            CapsuleScenes::isBrieflyUnavailable),
        must(
            "the runtime quotes a node's 400",
            "The runtime's own status is 400 for most failures. Read the node's status in the text.",
            TRUSTING,
            stage ->
                stage
                    .ask("derive", "path", "data_key", "context", "", "length", "32")
                    .isError("refused")),
        must(
            "the runtime quotes a node's 507",
            "'KMS HTTP 507' means storage_full.",
            TRUSTING,
            HonestScenes::fillsItsStorage),
        must(
            "the runtime reads a secret",
            "A secret is the value under nova-kms/secrets/<name>.",
            TRUSTING,
            ExtensionScenes::readsASecret));
  }

  private static Scene must(String title, String lesson, boolean trustsAbsence, Scene.Plot plot) {
    return new Scene(
        GROUP,
        title,
        true,
        lesson,
        stage -> {
          stage.usesRuntime(trustsAbsence);
          plot.play(stage);
        });
  }

  /** A misconfigured proxy in front of each node. */
  private static void frontsSay404(Stage stage) {
    Stage.all().forEach(node -> stage.lies(node, (behind, asked) -> NOT_FOUND));
  }

  private static void losesDeletions(Stage stage) {
    stage.put("k", "v");
    Stage.all()
        .forEach(
            node ->
                stage.lies(
                    node,
                    (behind, asked) ->
                        asked.method().equals("DELETE") ? NOT_FOUND : behind.ask(asked)));
    stage.askInVain("delete", "key", "k").isError("unavailable", "undecided");
    stage.askInVain("delete", "key", "a b").isError("unavailable", "undecided", "refused");
  }

  private static void isBrieflyUnavailable(Stage stage) {
    stage.put("k", "v");
    AtomicBoolean failed = new AtomicBoolean();
    Told unavailable =
        new Told(
            503,
            Map.of("Content-Type", "text/plain", "Retry-After", "10"),
            "registry discovery failed");
    stage
        .runtime()
        .does((runtime, asked) -> failed.getAndSet(true) ? runtime.ask(asked) : unavailable);
    stage.askInVain("get", "key", "k").isValueOr("v", "unavailable");
  }
}
