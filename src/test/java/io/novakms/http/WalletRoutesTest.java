package io.novakms.http;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.TestApp.object;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.admin.AdminOperation;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ClientAddress;
import io.novakms.auth.ProofOfPossession;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerStatus;
import io.novakms.policy.Policy;
import io.novakms.policy.PolicyVectors;
import io.novakms.quorum.Members;
import io.novakms.tee.Tee;
import io.novakms.testing.RawHttp.Answer;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.logging.Level;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Requests that people sign with their wallets, built by hand from the specification. */
class WalletRoutesTest extends PersonRequests {
  private static final Tee OPERATOR = person();
  private static final String SET = "/apps/49/secrets/set";
  private static final String LIST = "/apps/49/secrets/list";
  private static final String ADMINS = "nova-kms/admins";
  private static final AppId OTHER_APP = AppId.of(50);

  private final Tee owner = person();
  private final Tee other = person();

  WalletRoutesTest() {
    super(Map.of("KMS_OPERATORS", OPERATOR.wallet().address(), "KMS_WRITE_TIMEOUT_MS", "1000"));
  }

  @BeforeEach
  void registerOwners() {
    node.world.owners.putAll(Map.of(APP, owner.wallet(), OTHER_APP, other.wallet()));
  }

  @Test
  void signedTextMatchesTheVector() {
    JsonNode vector = PolicyVectors.SPECIFIED.path("wallet_auth").get(0);

    String text =
        ProofOfPossession.message(
                CallerKind.PERSON,
                vector.path("nonce").asString(),
                Wallet.parse(vector.path("node_wallet").asString()),
                vector.path("timestamp").asString())
            + ProofOfPossession.coveredRequest(
                vector.path("path").asString(), vector.path("body").asString().getBytes(UTF_8));

    assertThat(text).isEqualTo(vector.path("text").asString());
    assertThat(
            new Eip191(CryptoProviders.available())
                .recover(text, vector.path("signature").asString()))
        .hasToString(vector.path("signer").asString());
  }

  @Test
  void ownerSetsASecretThatTheAppReadsAndTheAuditLogNamesTheWallet() {
    JsonNode response = open(owner, send(owner, SET, secret("api.key")));

    assertThat(response.path("name").asString()).isEqualTo("api.key");
    assertThat(response.has("key")).isFalse();
    assertThat(response.at("/bound/route").asString()).isEqualTo(SET);
    assertEvent("secret.set", "ok", owner);
    assertThat(audit.last().path("by").asString()).isEqualTo("app_admin");
    assertThat(read("nova-kms/secrets/api.key")).isEqualTo("hi");
    assertThat(metrics().value("nova_kms_secret_operations_total", "operation", "set")).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "../admins", ".hidden", "a/b", "a b", "caf\u00e9"})
  void nameThatCouldReachAnotherKeyIsRefused(String name) {
    assertThat(send(owner, SET, secret(name)).status()).isEqualTo(400);
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void secretIsNotStoredWhileARequiredAuditLogCannotBeWritten() {
    restart(Map.of("KMS_AUDIT_REQUIRED", "true"));
    registerOwners();
    audit.level(Level.OFF);

    int status = send(owner, SET, secret("api.key")).status();

    assertThat(recordsOf(node.store).keys(APP)).isEmpty();
    assertThat(status).isEqualTo(503);
  }

  @Test
  void unknownWalletsBehindASharedFrontCannotLockOutAnOperator() {
    restart(
        Map.of(
            "IN_ENCLAVE", "true",
            "RATE_LIMIT_PER_MINUTE", "3",
            "KMS_OPERATORS", OPERATOR.wallet().address()));

    List<Integer> statuses =
        Stream.generate(() -> send(person(), "/admin/status", object()).status()).limit(4).toList();

    assertThat(statuses).containsExactly(403, 403, 403, 429);
    assertThat(send(OPERATOR, "/admin/status", object()).status()).isEqualTo(200);
  }

  @Test
  void retryOfASecretUnderAPolicyGetsTheOutcomeOfTheFirstAttempt() {
    ObjectNode request = underPolicy("a").put("if_absent", true).put("id", "first");

    JsonNode first = open(owner, send(owner, SET, request));
    JsonNode retry = open(owner, send(owner, SET, request));

    assertThat(first.path("policy_hash").asString())
        .isEqualTo(Policy.parse(request.get("policy")).hash().toString());
    assertThat(retry.path("version")).isEqualTo(first.path("version"));
    assertEvent("secret.set", "ok", owner);
    assertThat(read("nova-kms/secrets/a")).startsWith("NKE\2").doesNotContain("hunter2");
  }

  @Test
  void anotherAdminCannotConfirmAGuessOfASecretByStoringIt() {
    ObjectNode request = underPolicy("a");
    open(owner, send(owner, SET, request));
    String original = read("nova-kms/secrets/a");
    write(ADMINS, "[\"" + other.wallet().address() + "\"]");

    open(other, send(other, SET, request));

    assertThat(read("nova-kms/secrets/a")).isNotEqualTo(original);
  }

  @Test
  void secretIsNeverStoredWithoutThePolicyThatWasAskedFor() {
    JsonNode policy = underPolicy("a").get("policy");
    List<ObjectNode> requests =
        List.of(
            secret("a").set("policy", policy),
            secret("a").set("Policy", policy),
            underPolicy("a").put("value", "aGk="),
            underPolicy("a").without("policy"),
            underPolicy("a").putNull("policy"),
            underPolicy("a").put("plaintext", "not Base64"),
            underPolicy("a").set("policy", PolicyVectors.SPECIFIED.at("/policies/0/policy")));

    assertThat(requests).extracting(one -> send(owner, SET, one).status()).containsOnly(400);
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void ciphertextReplacesASecretWithAPolicy() {
    open(owner, send(owner, SET, underPolicy("a")));
    String exported = "NKE\2\0\0" + "z".repeat(48);
    String value = Base64.getEncoder().encodeToString(exported.getBytes(UTF_8));

    open(owner, send(owner, SET, secret("a").put("value", value)));

    assertThat(read("nova-kms/secrets/a")).isEqualTo(exported);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void plaintextReplacesASecretWithAPolicyOnlyAfterItsDeletion(boolean hasId) {
    open(owner, send(owner, SET, underPolicy("a")));
    String guarded = read("nova-kms/secrets/a");

    var refused = send(owner, SET, hasId ? secret("a").put("id", "again") : secret("a"));

    assertThat(refused.status()).isEqualTo(409);
    assertThat(read("nova-kms/secrets/a")).isEqualTo(guarded);
    open(owner, send(owner, "/apps/49/secrets/delete", object().put("name", "a")));
    open(owner, send(owner, SET, secret("a")));
    assertThat(read("nova-kms/secrets/a")).isEqualTo("hi");
  }

  @Test
  void limitOfAValueIncludesTheOverheadOfThePolicy() {
    restart(Map.of("MAX_KV_VALUE_SIZE_BYTES", "1026"));
    registerOwners();

    open(owner, send(owner, SET, underPolicy("a").put("plaintext", "AAAA".repeat(324))));

    assertThat(
            send(owner, SET, underPolicy("b").put("plaintext", "AAAA".repeat(324) + "AA=="))
                .status())
        .isEqualTo(413);
  }

  @Test
  void keyInTheRequestIsIgnored() {
    open(owner, send(owner, SET, secret("a").put("key", ADMINS)));

    assertThat(storedKeys()).containsExactly("nova-kms/secrets/a");
  }

  @Test
  void listHasPagesWithoutValuesOrOtherKeys() {
    write("private", "x");
    List.of("c", "a", "b").forEach(name -> write("nova-kms/secrets/" + name, "hunter2"));

    JsonNode first = open(owner, send(owner, LIST, object().put("limit", 2)));
    JsonNode second = open(owner, send(owner, LIST, object().set("after", first.get("next"))));

    assertThat(first.findValuesAsString("name")).containsExactly("a", "b");
    assertThat(second.findValuesAsString("name")).containsExactly("c");
    assertThat(second.has("next")).isFalse();
    assertThat(first.findValues("value")).isEmpty();
  }

  @Test
  void adminGetsTheSameAddressAsTheApp() {
    ObjectNode key = object().put("key", "treasury");

    assertThat(open(owner, send(owner, "/apps/49/public-key", key)).path("address"))
        .isEqualTo(app.call("POST", "/kms/public-key", key).get("address"));
  }

  @Test
  void ownerOfAnotherAppIsRefusedBeforeTheEnvelopeIsOpened() {
    String body = seal(owner, SET, secret("a"));

    assertRefusedAndAudited(post(SET, sign(other, SET, body), body), "secret.set");

    // An envelope opens only once, so it had not been opened.
    assertThat(post(SET, sign(owner, SET, body), body).status()).isEqualTo(200);
  }

  @Test
  void listedAdminsReplaceTheOwnerAndARemovedOneIsRefusedAtOnce() {
    write(ADMINS, "[\"" + other.wallet() + "\"]");
    assertThat(send(other, LIST, object()).status()).isEqualTo(200);
    assertThat(send(owner, LIST, object()).status()).isEqualTo(403);

    write(ADMINS, "[\"" + person().wallet() + "\"]");

    assertThat(send(other, LIST, object()).status()).isEqualTo(403);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "[]", "null", "{\"a\":\"OWNER\"}", "\"OWNER\"", "[\"OWNER\",1]", "[\"OWNER\""})
  void emptyOrMalformedListAdmitsNobody(String list) {
    write(ADMINS, list.replace("OWNER", owner.wallet().address()));

    assertThat(send(owner, LIST, object()).status()).isEqualTo(403);
  }

  @Test
  void refusalSaysWhetherTheListIsMalformed() {
    write(ADMINS, other.wallet().address());
    assertThat(send(other, LIST, object()).body()).contains("not a JSON array of addresses");

    write(ADMINS, "[]");
    assertThat(send(other, LIST, object()).body()).contains("the app names its admins");
  }

  @Test
  void ownerIsNotAdmittedWhileTheAdminsAreUnknown() {
    node.catchUp.know(new Members(Set.of(joinPeer().wallet()), Set.of()));

    Answer response = send(owner, SET, secret("a"));

    ErrorShape.assertRefused(response, 503, "undecided");
    assertThat(recordsOf(node.store).keys(APP)).isEmpty();
  }

  @Test
  void adminOnThisNodesListIsNotAdmittedWhileAPeerMayHaveANewerList() {
    write(ADMINS, "[\"" + other.wallet() + "\"]");
    node.catchUp.know(new Members(Set.of(joinPeer().wallet()), Set.of()));

    assertThat(send(other, LIST, object()).status()).isEqualTo(503);
  }

  @Test
  void formerOwnerIsRefusedOnceTheRegistryIsReadAgain() {
    assertThat(send(owner, LIST, object()).status()).isEqualTo(200);
    node.world.owners.remove(APP);

    time.advance(node.config.chain().registryCacheTtl());
    node.heart.open();

    assertThat(send(owner, LIST, object()).body()).contains("no active app");
  }

  @Test
  void ownerOfALaterReadingIsNotAdmittedToTheAppOfAnEarlierOne() {
    node.world.afterReadingAnOwner =
        () -> {
          node.world.owners.put(APP, other.wallet());
          time.advance(node.config.chain().registryCacheTtl());
          node.heart.open();
        };

    assertThat(send(other, LIST, object()).body()).contains("its only admin is its owner");
  }

  @Test
  void someoneElsesEnvelopeSignedForOnesOwnAppStoresNothing() {
    String route = "/apps/50/secrets/set";
    for (String victimsRoute : List.of(SET, route)) {
      String body = seal(owner, victimsRoute, secret("a"));

      assertRefusedAndAudited(post(route, sign(other, route, body), body), "secret.set");
    }
    assertThat(recordsOf(node.store).keys(OTHER_APP)).isEmpty();
  }

  @Test
  void envelopeForAnotherAppOfTheSameOwnerIsRefused() {
    node.world.owners.put(OTHER_APP, owner.wallet());
    String body = seal(owner, "/apps/50/secrets/set", secret("a"));

    assertRefusedAndAudited(post(SET, sign(owner, SET, body), body), "secret.set");
  }

  @ParameterizedTest
  @ValueSource(strings = {"method", "route", "at_ms", "signer"})
  void incompleteBindingIsRefused(String field) {
    ObjectNode plain = secret("a").set("bound", bound(owner, SET).without(field));
    String body = envelope(owner, plain);

    assertRefusedAndAudited(post(SET, sign(owner, SET, body), body), "secret.set");
  }

  @Test
  void envelopeIsAcceptedOnlyWithItsRandomParameter() {
    String route = SET + "?r=" + "ab".repeat(16);
    for (String other : List.of(SET, SET + "?r=" + "cd".repeat(16))) {
      String body = seal(owner, route, secret("a"));
      assertRefusedAndAudited(post(other, sign(owner, SET, body), body), "secret.set");
    }

    String body = seal(owner, route, secret("a"));
    assertThat(post(route, sign(owner, SET, body), body).status()).isEqualTo(200);
  }

  @Test
  void envelopeThatWasHeldBackIsRefused() {
    String body = seal(OPERATOR, "/admin/tick", object());
    time.advance(node.config.auth().popTimeout().plus(Duration.ofSeconds(1)));

    assertRefusedAndAudited(
        post("/admin/tick", sign(OPERATOR, "/admin/tick", body), body), "admin.tick");
  }

  @Test
  void replayedRequestIsRefused() {
    for (String route : List.of(SET, "/admin/tick")) {
      Tee signer = route.equals(SET) ? owner : OPERATOR;
      String body = seal(signer, route, secret("a"));
      List<String> headers = sign(signer, route, body);
      assertThat(post(route, headers, body).status()).isEqualTo(200);

      assertRefusedAndAudited(
          post(route, headers, body), route.equals(SET) ? "secret.set" : "admin.tick");
    }
  }

  @Test
  void swappedBodyOrPathIsRefused() {
    String drain = seal(OPERATOR, "/admin/drain", object().put("seconds", 0));
    String harmless = seal(OPERATOR, "/admin/drain", object());
    String evil = seal(owner, SET, secret("evil"));

    assertRefusedAndAudited(
        post("/admin/drain", sign(OPERATOR, "/admin/drain", harmless), drain), "admin.drain");
    assertRefusedAndAudited(
        post("/admin/drain", sign(OPERATOR, "/admin/tick", drain), drain), "admin.drain");
    assertRefusedAndAudited(
        post(SET, sign(owner, SET, seal(owner, SET, secret("a"))), evil), "secret.set");
    assertThat(node.heart.gate().isDrained()).isFalse();
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void walletThatIsNotAnOperatorIsRefusedAndNamedInTheAuditLog() {
    assertThat(send(owner, "/admin/drain", object().put("seconds", 0)).status()).isEqualTo(403);

    assertEvent("admin.drain", "refused", owner);
    assertThat(node.heart.gate().isDrained()).isFalse();
  }

  @Test
  void refusalOfAWalletThatIsNotAnAdminIsSignedForThatRequestAndWallet() {
    String body = seal(other, LIST, object());
    List<String> headers = sign(other, LIST, body);
    String text =
        String.join(
            ":",
            "NovaKMS:NotAdmin",
            headers.get(0).split(" ", 2)[1],
            other.wallet().address(),
            node.tee.wallet().address());

    String signature = post(LIST, headers, body).header("X-KMS-Not-Admin-Signature");

    assertThat(new Eip191(CryptoProviders.available()).recover(text, signature))
        .isEqualTo(node.tee.wallet());
  }

  @Test
  void operationWhoseResponseCannotBeSealedIsNotAuditedAsRefused() {
    node.tee.failsToEncrypt = true;

    send(OPERATOR, "/admin/tick", object());

    assertEvent("admin.tick", "failed", OPERATOR);
  }

  @Test
  void operatorAtAFloodingAddressIsNotDelayed() {
    ClientAddress address = node.clients.resolve("127.0.0.1", List.of());
    IntStream.range(0, 600).forEach(i -> node.limits.pace().admits(address));

    open(OPERATOR, send(OPERATOR, "/admin/tick", object()));

    assertThat(metrics().value("nova_kms_rate_limited_total", "limit", "delayed")).isZero();
  }

  @Test
  void operatorIsNotAnAdminOfAnApp() {
    assertThat(send(OPERATOR, LIST, object()).status()).isEqualTo(403);
  }

  @Test
  void operatorIsServedWhileTheGateIsClosedAndAnAdminIsNot() {
    node.heart.close();

    assertThat(open(OPERATOR, send(OPERATOR, "/admin/status", object())).get("serving").asBoolean())
        .isFalse();
    assertEvent("admin.status", "ok", OPERATOR);
    assertThat(send(owner, LIST, object()).status()).isEqualTo(503);
  }

  @Test
  void adminRoutesAreDisabledByDefault() {
    restart(Map.of());

    assertThat(send(OPERATOR, "/admin/status", object()).body()).contains("set KMS_OPERATORS");
  }

  @Test
  void completedDownloadSetsTheTimeOfTheLastBackup() {
    assertThat(metrics().value("nova_kms_backup_timestamp_seconds")).isNaN();

    assertThat(open(OPERATOR, send(OPERATOR, "/admin/download", object())).get("last").asBoolean())
        .isTrue();

    assertThat(metrics().value("nova_kms_backup_timestamp_seconds"))
        .isEqualTo(time.millis() / 1000.0);
  }

  @ParameterizedTest
  @CsvSource({"KMS_CONSOLE, true, true", "KMS_CONSOLE, false, false", "IN_ENCLAVE, true, false"})
  void peersLearnOfABackupOnlyIfThePageShowsItToAll(String name, String value, boolean isPublic) {
    restart(Map.of("KMS_OPERATORS", OPERATOR.wallet().address(), name, value));

    assertThat(send(OPERATOR, "/admin/download", object()).status()).isEqualTo(200);

    PeerStatus status = PeerStatus.of(StrictJson.value(http.send("GET", "/status").body()));
    assertThat(status.details().backupAgeMs().isPresent()).isEqualTo(isPublic);
  }

  @Test
  void downloadThatIsToBeConfirmedCountsOnlyOnceAllOfItIsSaved() {
    JsonNode chunk =
        open(OPERATOR, send(OPERATOR, "/admin/download", object().put("confirms", true)));
    int length = Base64.getDecoder().decode(chunk.get("data").asString()).length;
    ObjectNode saved = object().put("saved", true).set("transfer", chunk.get("transfer"));

    assertThat(send(OPERATOR, "/admin/download", saved.put("offset", length - 1)).status())
        .isEqualTo(400);
    assertThat(metrics().value("nova_kms_backup_timestamp_seconds")).isNaN();

    assertThat(send(OPERATOR, "/admin/download", saved.put("offset", length)).status())
        .isEqualTo(200);
    assertThat(metrics().value("nova_kms_backup_timestamp_seconds"))
        .isEqualTo(time.millis() / 1000.0);
  }

  @Test
  void backupOperatorCanOnlyReadTheStatusAndDownload() {
    restart(Map.of("KMS_BACKUP_OPERATORS", other.wallet().address()));

    for (AdminOperation operation : AdminOperation.values()) {
      boolean isAllowed = Set.of("status", "download").contains(operation.word());
      assertThat(send(other, "/admin/" + operation.word(), object()).status())
          .as(operation.word())
          .isEqualTo(isAllowed ? 200 : 403);
    }
    assertThat(send(owner, "/admin/download", object()).status()).isEqualTo(403);
  }
}
