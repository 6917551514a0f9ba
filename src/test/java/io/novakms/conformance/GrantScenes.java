package io.novakms.conformance;

import io.novakms.caller.CallerKeys;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.AppId;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.TlsEnd.Told;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The client issues and holds grants. Its keys are always those of an instance, too. */
final class GrantScenes {
  private static final String GROUP = "grants";
  private static final String TEXT = "4111 1111";

  private GrantScenes() {}

  static List<Scene> all() {
    return List.of(
        new Scene(
            GROUP,
            "the client issues a grant",
            true,
            "Sign the hash of unsigned_token, and append that signature to it.",
            GrantScenes::issues),
        new Scene(
            GROUP,
            "the client holds another app's grant",
            true,
            "Sign the proof that covers the grant, and report a sealed 403 not_granted.",
            GrantScenes::actsForAnotherApp),
        new Scene(
            GROUP,
            "a holder encrypts and decrypts",
            true,
            "Use the key and the nonce of /kms/message-key as they are.",
            GrantScenes::encrypts),
        new Scene(
            GROUP,
            "the grant is damaged",
            true,
            "If every node says grant_invalid or grant_ended, report that the grant is refused.",
            stage -> {
              ObjectNode grant = grant(stage, stage.app(), "derive:shared");
              String token = grant.path("token").asString();
              stage.holds(grant.put("token", token.replaceFirst("\\.", ".AAAA")));
              derive(stage, "shared").isError("grant_refused");
            }),
        new Scene(
            GROUP,
            "a response does not name the grant",
            true,
            "Compare bound.grant with the hash of the token that you sent.",
            EnvelopeScenes.inEnvelopes(GrantScenes::omitsTheGrant)));
  }

  private static void issues(Stage stage) {
    stage.put("orders/1", TEXT);
    ObjectNode request = terms("read:orders/*").put("do", "issue_grant");
    request
        .putObject("holder")
        .put("wallet", stage.appWallet().address())
        .put("teePubkey", stage.appKey().hex());
    if (!(stage.ask(request).done().answer().get("grant") instanceof ObjectNode grant)) {
      throw new Complaint("issue_grant gave no object in \"grant\"");
    }
    stage.holds(grant);

    stage.get("orders/1").isValue(TEXT);
    stage.ask("put", "key", "orders/1", "value", "other").isError("not_granted");
  }

  private static void actsForAnotherApp(Stage stage) {
    AppId other = stage.cluster().newApp();
    stage.holds(grant(stage, other, "derive:shared", "write:inbox"));

    byte[] key = derive(stage, "shared").bytes("key");

    if (!Arrays.equals(key, stage.cluster().derived(other, "shared", "", key.length))) {
      throw new Complaint("derive gave another key than that of the grant's app");
    }
    derive(stage, "private").isError("not_granted");
    stage.put("inbox", TEXT);
    stage.get("inbox").isError("not_granted");
  }

  private static void encrypts(Stage stage) {
    stage.ask("create_erasable_key", "name", "alice").done();
    stage.holds(grant(stage, stage.app(), "encrypt"));
    String sealed =
        stage
            .ask("encrypt", "value", TEXT, "associated_data", "row", "erasable_key", "alice")
            .text("value");
    ObjectNode decrypt = NaiveClient.object().put("do", "decrypt").put("value", sealed);
    decrypt.put("associated_data", "row").put("erasable_key", "alice");
    stage.ask(decrypt).isError("not_granted");

    stage.knowsNodes(0, 1, 2);
    stage.ask(decrypt).isValue(TEXT);

    stage.holds(grant(stage, stage.app(), "decrypt"));
    stage.ask(decrypt).isValue(TEXT);
    stage.ask(decrypt.put("erasable_key", "bob")).isError("key_missing");
  }

  private static void omitsTheGrant(Stage stage) {
    stage.knowsNodes(0);
    stage.holds(grant(stage, stage.app(), "derive:shared"));
    derive(stage, "shared").done();
    stage.lies(
        0,
        (node, asked) -> {
          Told told = node.ask(asked);
          return told.status() != 200
              ? told
              : told.saying(
                  200, stage.resealed(0, told, body -> body.withObject("/bound").remove("grant")));
        });

    stage
        .askInVain("derive", "path", "shared", "context", "", "length", "32")
        .isError("unavailable", "refused");
  }

  /** Returns a grant that a new instance of {@code app} issues to the client's keys. */
  private static ObjectNode grant(Stage stage, AppId app, String... rights) {
    CryptoProviders crypto = CryptoProviders.available();
    CallerKeys issuer = new CallerKeys(TeeKeys.generate(crypto), crypto);
    stage.cluster().register(app, issuer.wallet(), issuer.publicKey());
    ObjectNode request = terms(rights);
    request
        .putObject("holder")
        .put("wallet", stage.appWallet().address())
        .put("tee_pubkey", stage.appKey().hex());
    HonestNode node = stage.cluster().node(0);
    NodeAddress at = new NodeAddress(stage.cluster().end(0).url(), node.wallet(), node.publicKey());
    try (HttpTransport http = new HttpTransport(Optional.empty())) {
      ObjectNode grant =
          NodeCaller.asApp(at, issuer, http)
              .call("POST", "/kms/grants/issue", Optional.of(request), stage.patience().usual())
              .asObject();
      grant.put("token", issuer.signedGrant(grant.path("unsigned_token").asString()));
      return grant.without(List.of("bound", "unsigned_token"));
    }
  }

  private static ObjectNode terms(String... rights) {
    ObjectNode terms = NaiveClient.object().put("name", "job").put("valid_seconds", 3600);
    Stream.of(rights).forEach(terms.putArray("allow")::add);
    return terms;
  }

  private static Reply derive(Stage stage, String path) {
    return stage.ask("derive", "path", path, "context", "", "length", "32");
  }
}
