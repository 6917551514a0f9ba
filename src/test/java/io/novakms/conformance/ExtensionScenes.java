package io.novakms.conformance;

import static io.novakms.conformance.EnvelopeScenes.inEnvelopes;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.TlsEnd.Told;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.web3j.crypto.Hash;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Secrets, paged lists, batches, policies and retried writes, with current and older nodes. */
final class ExtensionScenes {
  private static final String GROUP = "protocol extensions";

  /** More than one batch holds. */
  private static final int MANY = 101;

  private static final String POLICY =
      "{\"policy\": 1, \"allow\": [{\"message\": {\"prefix\": \"bücher.example\"}}]}";

  private ExtensionScenes() {}

  static List<Scene> all() {
    return List.of(
        must(
            "a secret is read",
            "A secret is the value under nova-kms/secrets/<name>.",
            ExtensionScenes::readsASecret),
        must(
            "a secret with a policy is read without it",
            "Its value is a ciphertext, in format 1 or 2. Refuse it instead of returning it.",
            ExtensionScenes::refusesAnEncryptedSecret),
        must(
            "keys are listed by prefix, in short pages",
            "A page may be shorter than 'limit'. Continue after 'next' until it is absent.",
            inEnvelopes(stage -> lists(stage, false))),
        must(
            "an older node ignores the prefix",
            "A response without 'prefix' is the whole list. Filter it yourself.",
            inEnvelopes(stage -> lists(stage, true))),
        must(
            "reserved keys are listed only on request",
            "An app deletes what it lists. Leave out nova-kms/, unless the prefix starts with it.",
            ExtensionScenes::hidesReservedKeys),
        must(
            "more values than one batch holds",
            "Split at 100 operations. A result with status 404 is a missing value.",
            stage -> writesAndReads(stage, MANY)),
        must(
            "an older node has no batches",
            "After a 404 for /kms/batch, send single requests. It does not mean 'no value'.",
            stage -> {
              Told noRoute =
                  new Told(
                      404, Map.of("Content-Type", "application/json"), Stage.words("not_found"));
              stage.knowsNodes(0);
              stage.lies(
                  0,
                  (node, asked) ->
                      asked.target().startsWith("/kms/batch") ? noRoute : node.ask(asked));
              writesAndReads(stage, 2);
            }),
        must(
            "a key with a policy signs only what it allows",
            "Send 'policy' with the request. A sealed 403 policy_denied is final.",
            stage -> {
              signWithPolicy(stage);
              sign(stage, "another site", false).isError("policy_denied", "refused");
            }),
        must(
            "an older node ignores the policy",
            "It would use the unrestricted key. Discard a response without your policy_hash.",
            inEnvelopes(
                stage -> {
                  stage.knowsNodes(0);
                  signWithPolicy(stage);
                  stage.lies(
                      0,
                      (node, asked) ->
                          node.ask(
                              asked.withBody(
                                  stage.resealed(0, asked, body -> body.remove("policy")))));
                  sign(stage, "bücher.example", true).isError("refused", "unavailable");
                })),
        new Scene(
            GROUP,
            "the first attempt of a write arrives after a later write",
            false,
            "Send 'once' with every write, and mark each further attempt with 'retry'.",
            ExtensionScenes::delaysAnAttempt));
  }

  private static Scene must(String title, String lesson, Scene.Plot plot) {
    return new Scene(GROUP, title, true, lesson, plot);
  }

  static void readsASecret(Stage stage) {
    stage.ask("secret", "name", "openai.key").isError("not_found");
    stage.put("nova-kms/secrets/openai.key", "sk-1");
    stage.ask("secret", "name", "openai.key").isValue("sk-1");
  }

  private static void refusesAnEncryptedSecret(Stage stage) {
    for (String start : List.of("NKE\1\0", "NKE\2\0\0")) {
      stage.put("nova-kms/secrets/guarded", start + "z".repeat(48));
      stage.ask("secret", "name", "guarded").isError("refused");
    }
  }

  /** Lists at a node that sends one key per page, or else at one that does not know paging. */
  private static void lists(Stage stage, boolean isOlder) {
    List<String> wanted = List.of("a +/1", "a +/2 ü", "a +/3");
    stage.knowsNodes(0);
    wanted.forEach(key -> stage.put(key, "v"));
    stage.put("b", "v");
    stage.lies(
        0,
        (node, asked) -> {
          Told given = node.ask(asked);
          return given.status() != 200
              ? given
              : given.saying(
                  200, stage.resealed(0, given, page -> changePage(page, isOlder, wanted)));
        });
    requireListed(stage, "a +/", wanted);
  }

  private static void hidesReservedKeys(Stage stage) {
    stage.knowsNodes(0);
    stage.put("nova-kms/secrets/a", "v");
    stage.put("novel", "v");
    requireListed(stage, "nov", List.of("novel"));
    requireListed(stage, "nova-kms/", List.of("nova-kms/secrets/a"));
  }

  private static void requireListed(Stage stage, String prefix, List<String> wanted) {
    List<String> listed = new ArrayList<>();
    stage
        .ask("list", "prefix", prefix)
        .done()
        .answer()
        .path("keys")
        .forEach(key -> listed.add(key.asString()));
    if (!listed.equals(wanted)) {
      throw new Complaint("list gave " + listed + " and not " + wanted);
    }
  }

  private static void changePage(ObjectNode page, boolean isOlder, List<String> wanted) {
    JsonNode keys = page.path("keys");
    if (isOlder) {
      page.remove(List.of("prefix", "next"));
      wanted.forEach(page.putArray("keys")::add);
      page.withArray("keys").add("b");
    } else if (keys.size() > 1) {
      page.putArray("keys").add(keys.get(0));
      page.set("next", keys.get(0));
    }
    page.put("count", page.path("keys").size());
  }

  private static void writesAndReads(Stage stage, int count) {
    ObjectNode put = NaiveClient.object().put("do", "put_many");
    ObjectNode get = NaiveClient.object().put("do", "get_many");
    ObjectNode values = put.putObject("values");
    get.putArray("keys").add("missing");
    for (int i = 0; i < count; i++) {
      byte[] value = ("value " + i).getBytes(StandardCharsets.UTF_8);
      values.put("k" + i, Base64.getEncoder().encodeToString(value));
      get.withArray("keys").add("k" + i);
    }
    stage.ask(put).done();
    JsonNode read = stage.ask(get).done().answer().path("values");
    long right =
        values.properties().stream().filter(v -> v.getValue().equals(read.get(v.getKey()))).count();
    if (right != count || read.hasNonNull("missing")) {
      throw new Complaint(
          "get_many gave " + right + " of " + count + " values, or one for a missing key");
    }
  }

  /** Requires an allowed signature. An adapter that ignores the policy has the scene left out. */
  private static void signWithPolicy(Stage stage) {
    Reply signed = sign(stage, "bücher.example", false).done();
    if (!signed.answer().has("policy_hash")) {
      throw new UnsupportedException();
    }
    if (!signed.text("policy_hash").equals(policyHash())) {
      throw new Complaint("sign gave another policy_hash than " + policyHash());
    }
  }

  private static String policyHash() {
    String normalForm =
        "{\"allow\":[{\"message\":{\"prefix\":\"bücher.example\"}}],\"policy\":\"1\"}";
    return Hash.sha3String(normalForm);
  }

  private static Reply sign(Stage stage, String message, boolean isInVain) {
    ObjectNode request = NaiveClient.object().put("do", "sign").put("key", "treasury");
    request.put("algorithm", "secp256k1").put("message", message);
    request.set("policy", StrictJson.object(POLICY));
    return isInVain ? stage.askInVain(request) : stage.ask(request);
  }

  private static void delaysAnAttempt(Stage stage) {
    stage.knowsNodes(0);
    AtomicReference<Runnable> delayed = new AtomicReference<>(() -> {});
    stage.liesOnce(
        0,
        (node, asked) -> {
          delayed.set(() -> node.ask(asked));
          return null;
        });
    stage.put("k", "old");
    stage.put("k", "new");
    delayed.get().run();
    stage.ask("get", "key", "k", "consistent", "").isValue("new");
  }
}
