package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.attestation.EnclaveKey;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Hpke;
import io.novakms.grant.AdminList;
import io.novakms.handover.HybridOffer;
import io.novakms.http.message.RequestId;
import io.novakms.message.MasterSecretRequest;
import io.novakms.model.HybridPublicKey;
import io.novakms.store.TestStores;
import io.novakms.testing.AuditLines;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestCaller;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What the audit log says of requests: each once, and nothing secret. */
class AuditEventsTest extends ServedApp {
  private static final String VALUE = "recognisable-secret-value";

  private final TestCaller peer = joinPeer();
  @AutoClose private final AuditLines log = new AuditLines();

  AuditEventsTest() {
    super(
        Map.of(
            "MAX_KV_VALUE_SIZE_BYTES", "1500",
            "MAX_APP_STORAGE_BYTES", "2000",
            "KMS_WRITE_TIMEOUT_MS", "100",
            "RATE_LIMIT_PER_MINUTE", "10"));
  }

  @Test
  void everyRequestOfAnAppIsOneEvent() {
    app.call("POST", DERIVE, object().put("path", "wallet/0").put("context", "c0ntext"));
    write("greeting", VALUE);
    app.read(DATA + "/greeting");
    app.read(DATA + "?key=greeting");
    app.read(DATA);
    delete("greeting");

    assertThat(log.events())
        .extracting(e -> words(e, "event", "outcome", "by", "app_id", "wallet", "address"))
        .containsExactly(
            did("derive"),
            did("data.write"),
            did("data.read"),
            did("data.read"),
            did("data.list"),
            did("data.delete"));
    assertThat(log.events())
        .extracting(e -> words(e, "path", "key"))
        .containsExactly("wallet/0", "greeting", "greeting", "greeting", "", "greeting");
  }

  @ParameterizedTest
  @ValueSource(strings = {"?x=1", "?", "?keys=k&x=key", "/", "/?x"})
  void requestThatNamesNoKeyIsAList(String rest) {
    assertThat(app.read(DATA + rest).has("keys")).isTrue();

    assertLast("data.list", "ok", "", "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"?x=1&%6bey=k", "?key=", "?key=%zz", "/k?key=k"})
  void requestThatNamesAKeyHoweverIsARead(String rest) {
    app.get(DATA + rest);

    assertThat(words(log.last(), "event", "outcome")).isEqualTo("data.read refused");
  }

  @Test
  void creationErasureAndDeletionOfAnErasableKeyAreAlsoEventsOfTheirOwn() {
    String key = "nova-kms/erasable/customer-7";

    write(key, "\1" + "s".repeat(32));
    write(key, "\0");
    delete(key);

    assertThat(log.events())
        .extracting(e -> words(e, "event", "outcome", "key"))
        .containsExactly(
            "data.write ok " + key,
            "erasable_key.create ok " + key,
            "data.write ok " + key,
            "erasable_key.erase ok " + key,
            "data.delete ok " + key,
            "erasable_key.delete ok " + key);
  }

  @Test
  void changeOfTheAdminsNamesTheNewListAndNoOtherContent() {
    String first = "0x" + "12".repeat(20);
    String second = "0x" + "34".repeat(20);

    write("nova-kms/admins", "[\"%s\", \"%s\"]".formatted(first, second));
    write("nova-kms/admins", "[\"hunter2\"]");
    delete("nova-kms/admins");

    assertThat(log.events())
        .extracting(e -> words(e, "event", "detail"))
        .containsExactly(
            "data.write admins: " + first + " " + second,
            "data.write admins: nobody",
            "data.delete admins: the owner");
    assertThat(AdminList.describe(new byte[2_049])).contains("too long to log");
  }

  @Test
  void eventHasTheIdThatTheCallerGot() {
    Answer answer = app.get(DATA).answer();

    assertThat(log.last().path("request").stringValue(null))
        .isEqualTo(answer.header(RequestId.HEADER))
        .isNotEmpty();
  }

  @Test
  void eventHasTheDurationOfItsCall() {
    app.get(DATA);

    assertThat(log.last().path("duration_ms").asLong(-1)).isBetween(0L, 60_000L);
  }

  @Test
  void requestThatIsRefusedIsAnEventWithTheCodeOfItsAnswer() {
    // The other member can't be asked, so that nobody knows.
    app.get(DATA + "/absent");
    assertLast("data.read", "refused", "undecided", "absent");
    TestStores.put(node.store, APP, "other", new byte[1000], 0);
    put(value("large", "x".repeat(1500)));
    assertLast("data.write", "refused", "storage_full", "large");
    app.send("POST", DERIVE, object().put("path", "data_key"));
    assertLast("derive", "refused", "reserved_path", "");
    app.send("POST", DERIVE, app.proof(), "{}");
    assertLast("derive", "refused", "bad_request", "");
    assertThat(log.events()).hasSize(4);
  }

  @Test
  void whoIsRefusedBeforeItIsKnownHasNoName() {
    http.send("GET", DATA);
    assertLast("data.list", "refused", "unauthorized", "");
    assertThat(words(log.last(), "by", "wallet", "address")).isEqualTo("app 127.0.0.1");

    TestApp stranger = stranger();
    stranger.get(DATA);
    assertLast("data.list", "refused", "forbidden", "");
    assertThat(words(log.last(), "wallet", "app_id")).isEqualTo(stranger.wallet().address());

    node.heart.close();
    app.get(DATA);
    assertLast("data.list", "refused", "service_unavailable", "");
  }

  @Test
  void oneRequestTooManyIsAnEvent() {
    for (int i = 0; i < 11; i++) {
      app.forgetNonce();
      app.get(DATA);
    }

    assertLast("data.list", "refused", "rate_limited", "");
    assertThat(log.events()).hasSize(11);
  }

  @Test
  void bodyOfAnotherTypeIsRefusedAndAnEvent() {
    http.send("POST", DERIVE, List.of("Content-Type: text/plain"), new byte[] {'x'});

    assertLast("derive", "refused", "unsupported_media_type", "");
  }

  @Test
  void faultOfTheNodeIsAnEventThatSaysNoMore() {
    sync(peer, object().put("type", "fault"));

    assertLast("sync", "failed", "internal_error", "");
    assertThat(log.lines().get(0)).doesNotContain("what nobody may read");
  }

  @Test
  void writeWhoseAnswerCantBeSignedIsNoRefusal() {
    Map<String, String> proof = app.proof();
    node.tee.failsToSign = true;
    Answer answer = app.send("PUT", DATA, proof, sealed(value("k", VALUE).toString())).answer();

    assertRefused(answer, 503, "service_unavailable");
    assertThat(recordsOf(node.store).get(APP, "k")).isPresent();
    assertLast("data.write", "failed", "answer_not_sent", "k");
  }

  @Test
  void writeAndDeletionWhoseAnswersCantBeSealedAreNoRefusals() {
    node.tee.failsToEncrypt = true;
    assertRefused(put(value("k", VALUE)), 503, "service_unavailable");
    assertThat(recordsOf(node.store).get(APP, "k")).isPresent();
    assertLast("data.write", "failed", "answer_not_sent", "k");

    app.send("DELETE", DATA, object().put("key", "k"));
    assertThat(recordsOf(node.store).get(APP, "k").filter(record -> !record.isTombstone()))
        .isEmpty();
    assertLast("data.delete", "failed", "answer_not_sent", "k");

    app.get(DATA);
    assertLast("data.list", "failed", "answer_not_sent", "");
  }

  @Test
  void whatWasRefusedStaysRefusedWhereTheRefusalCantBeSigned() {
    Map<String, String> proof = app.proof();
    node.tee.failsToSign = true;
    app.send("DELETE", DATA, proof, sealed("{\"key\": \"absent\"}"));

    assertLast("data.delete", "refused", "service_unavailable", "absent");
  }

  @Test
  void changesOfAPeerThatWereTakenAreAnEventWhereTheAnswerCantBeSealed() {
    node.tee.failsToEncrypt = true;
    sync(peer, echo(""));

    assertLast("sync", "failed", "answer_not_sent", "");
  }

  @Test
  void requestsOfPeersAreEventsByWhatTheyAskFor() {
    sync(peer, object().put("type", "master_secret_request"));
    assertThat(words(log.last(), "event", "outcome", "by", "wallet"))
        .isEqualTo("sync.master_secret_request refused peer " + peer.wallet());
    sync(peer, object().put("type", "no-such-type"));
    assertThat(words(log.last(), "event", "outcome")).isEqualTo("sync refused");
    sync(peer, object().put("type", "delta"));
    assertThat(words(log.last(), "event", "outcome")).isEqualTo("sync.delta refused");
    sync(peer, echo(""));
    assertThat(words(log.last(), "event", "outcome")).isEqualTo("sync ok");
    assertThat(log.events()).hasSize(4);
  }

  @Test
  void handoverInTheFormerFormSaysSo() {
    sync(peer, secretRequest(Optional.empty()));

    assertLast("sync.master_secret_request", "ok", "protected by P-384 alone", "");
  }

  @Test
  void hybridHandoverHasNoDetail() {
    Map<String, String> proof = peer.proof(nonce());
    HybridPublicKey key = new Hpke(CryptoProviders.available()).generate().publicKey();
    EnclaveKey statement =
        EnclaveKey.ofHybridHandover(proof.get("x-kms-signature"), peer.publicKey(), key);
    HybridOffer offer = new HybridOffer(key, peer.sign(statement.text()));

    sync(proof, peer.seal(secretRequest(Optional.of(offer))));

    assertLast("sync.master_secret_request", "ok", "", "");
  }

  private JsonNode secretRequest(Optional<HybridOffer> hybrid) {
    return new MasterSecretRequest(
            Optional.empty(), peer.publicKey(), hybrid, Optional.empty(), Optional.empty())
        .toJson();
  }

  @Test
  void lookupsOfPeersAreEventsOnlyWhereTheyFail() {
    sync(peer, object().put("type", "lookup"));
    assertThat(log.events()).isEmpty();

    node.tee.failsToEncrypt = true;
    sync(peer, object().put("type", "lookup"));
    assertLast("sync.lookup", "failed", "answer_not_sent", "");
  }

  @Test
  void nameWithLineBreaksAndEscapesStaysInsideItsOwnEvent() {
    String key = "a\n{\"event\":\"admin.drain\"}\u001b[2J\u2028";

    write(key, VALUE);

    assertThat(log.lines()).singleElement().asString().matches("[ -~]*");
    assertThat(log.last().path("key").stringValue(null)).isEqualTo(key);
  }

  @Test
  void publicRoutesAreNoEvents() {
    List.of("/", "/health", "/status", "/nonce", "/nodes").forEach(path -> http.send("GET", path));

    assertThat(log.lines()).isEmpty();
  }

  @Test
  void nothingSecretIsInTheTrail() {
    JsonNode derived =
        app.call("POST", DERIVE, object().put("path", "p").put("context", "c0ntext"));
    write("k", VALUE);
    app.read(DATA + "/k");
    app.send("PUT", DATA, object().put("key", "k").put("value", VALUE));
    delete("k");

    String base64 = Base64.getEncoder().encodeToString(VALUE.getBytes(StandardCharsets.UTF_8));
    String key = derived.path("key").stringValue(null);
    assertThat(log.lines())
        .hasSize(5)
        .allSatisfy(line -> assertThat(line).doesNotContain(VALUE, "c0ntext", base64, key));
  }

  private String did(String action) {
    return action + " ok app 49 " + app.wallet() + " 127.0.0.1";
  }

  private void assertLast(String action, String outcome, String code, String key) {
    assertThat(words(log.last(), "event", "outcome", "detail", "key"))
        .isEqualTo((action + " " + outcome + " " + code + " " + key).strip());
  }

  private static String words(JsonNode event, String... names) {
    return Arrays.stream(names)
        .map(name -> event.path(name).asString())
        .filter(word -> !word.isEmpty())
        .collect(Collectors.joining(" "));
  }
}
