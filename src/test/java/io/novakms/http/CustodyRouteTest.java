package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.StrictJson;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.Lies;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.testing.AuditLines;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.RotatedSecrets;
import io.novakms.testing.TestCustodians;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** {@code GET /custody} and {@code POST /custody/shares}. */
class CustodyRouteTest extends ServedNode {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final TestCustodians CUSTODIANS = new TestCustodians();
  private static final P384KeyPair STRANGER = new P384(CRYPTO).generate();

  @AutoClose private final AuditLines lines = new AuditLines();

  CustodyRouteTest() {
    super(CUSTODIANS.asSettings());
    node.custody.verified(node.secret);
  }

  @Test
  void fileIsServedAsItWasMadeWhetherOrNotTheGateIsOpen() {
    Answer answer = http.send("GET", "/custody");

    assertOk(answer);
    CustodyFile read =
        new CustodyFileReader(CRYPTO).read(answer.body().getBytes(StandardCharsets.UTF_8));
    assertThat(read.signer()).isEqualTo(node.tee.wallet());
    assertThat(read.digest()).isEqualTo(node.custody.requireFile().digest());
    assertThat(answer.header("Cache-Control")).isEqualTo("no-cache");
  }

  @Test
  void fileThatThePreparationSavedIsServedAfterTheRotation() {
    MasterSecret rotated = RotatedSecrets.of(1, 2);
    String tag = http.send("GET", "/custody").header("ETag");
    byte[] saved = node.custody.fileForCandidate(rotated).orElseThrow().bytes();
    node.custody.verified(TestSecrets.verified(rotated));

    Answer answer = http.send("GET", "/custody", "If-None-Match: " + tag);

    assertOk(answer);
    assertThat(answer.body()).isEqualTo(new String(saved, StandardCharsets.UTF_8));
  }

  @Test
  void whoHasTheFileIsNotSentItAgain() {
    String tag = http.send("GET", "/custody").header("ETag");

    Answer again = http.send("GET", "/custody", "If-None-Match: " + tag);

    assertThat(again.status()).isEqualTo(304);
    assertThat(again.body()).isEmpty();
  }

  @Test
  void conditionThatNamesAnotherFileIsNotMet() {
    Answer unmet = http.send("GET", "/custody", "If-Match: \"another\"");

    assertRefused(unmet, 412, "precondition_failed");
  }

  @Test
  void nodeWithoutAFileSaysWhy() {
    serveWith(Map.of());
    assertRefused(
        http.send("GET", "/custody"), 503, "service_unavailable", "not verified its master secret");

    serve(Map.of());
    assertRefused(http.send("GET", "/custody"), 404, "not_found", "KMS_CUSTODIANS");
  }

  @Test
  void sharesAreRehearsedAndTheAnswerIsSealedForTheGiver() {
    ObjectNode first = give(1, rehearsal(1));
    ObjectNode second = give(2, rehearsal(2));

    assertThat(first.remove("bound").path("route").asString()).isEqualTo("/custody/shares");
    assertThat(first.toString())
        .isEqualTo("{\"result\":\"counted\",\"custodian\":\"anna\",\"given\":1,\"needed\":2}");
    assertThat(second.path("result").stringValue(null)).isEqualTo("rehearsed");
    assertThat(node.custody.rehearsedAt()).contains(time.instant());
  }

  @Test
  void everyShareIsAuditedUnderTheNameOfItsCustodian() {
    give(1, rehearsal(1));
    give(2, rehearsal(2));
    post(sealedBy(3, offer(3, Purpose.RECOVER, node.custody.requireFile())));

    assertThat(lines.events())
        .extracting(
            line ->
                Stream.of("event", "outcome", "by", "user", "detail")
                    .map(name -> line.path(name).stringValue(null))
                    .collect(Collectors.joining(" ")))
        .containsExactly(
            "custody.share ok custodian anna null",
            "custody.rehearse ok custodian ben null",
            "custody.share refused custodian carla share_not_wanted");
  }

  @Test
  void sharesThatMakeAnotherSecretAreARefusalInTheAuditLog() {
    CustodyFile lie = Lies.fileOfAnotherSecret(CUSTODIANS, node.secret.hash());
    give(1, offer(1, Purpose.REHEARSE, lie));

    assertThat(give(2, offer(2, Purpose.REHEARSE, lie)).path("result").stringValue(null))
        .isEqualTo("of_another_secret");
    assertThat(lines.last().path("event").stringValue(null)).isEqualTo("custody.rehearse");
    assertThat(lines.last().path("outcome").stringValue(null)).isEqualTo("refused");
    assertThat(lines.last().path("detail").stringValue(null)).isEqualTo("of_another_secret");
  }

  @Test
  void shareThatWasTakenIsAuditedAsSuchThoughTheAnswerCanNotBeSealed() {
    node.tee.failsToEncrypt = true;
    assertRefused(post(sealedBy(1, rehearsal(1))), 503, "service_unavailable");
    assertThat(lines.last().path("outcome").stringValue(null)).isEqualTo("failed");
    assertThat(lines.last().path("detail").stringValue(null)).isEqualTo("answer_not_sent");
    assertThat(node.custody.shares(Purpose.REHEARSE)).isEqualTo(1);
  }

  @Test
  void shareOfAStrangerIsRefusedBeforeItIsOpened() {
    assertRefused(post(sealedByAStranger(rehearsal(1))), 403, "forbidden");
    assertThat(node.custody.shares(Purpose.REHEARSE)).isZero();
  }

  @Test
  void strangerUnderTheKeyOfACustodianProvesNothing() {
    ObjectNode envelope = sealedByAStranger(rehearsal(1));
    envelope.put("sender_tee_pubkey", CUSTODIANS.key(1).publicKey().hex());

    assertRefused(post(envelope), 400, "bad_request");
  }

  @Test
  void shareThatIsSentAgainIsRefused() {
    ObjectNode envelope = sealedBy(1, rehearsal(1));
    assertOk(post(envelope));

    assertRefused(post(envelope), 403, "unauthorized");
  }

  @Test
  void whatIsNoShareIsRefusedWithItsReason() {
    ObjectNode offer = rehearsal(1);
    assertOfferRefused(offer.deepCopy().put("type", "share"), "bad_request", "type");
    assertOfferRefused(offer.deepCopy().put("purpose", "keep"), "bad_request", "purpose");
    assertOfferRefused(offer.deepCopy().put("index", 0), "bad_request", "index");
    assertOfferRefused(offer.deepCopy().put("index", "1"), "bad_request", "index");
    assertOfferRefused(offer.deepCopy().put("hybrid_share", "00"), "bad_request", "hybrid_share");
    assertOfferRefused(offer.deepCopy().putNull("hybrid_share"), "bad_request", "hybrid_share");
    assertOfferRefused(offer.deepCopy().put("at_ms", "now"), "bad_request", "at_ms");
    SecretShare forged = SecretShare.of(1, new byte[32]);
    assertOfferRefused(
        sent(new ShareOffer(Purpose.REHEARSE, node.custody.requireFile(), forged, time.instant())),
        "wrong_share",
        "the share of anna");
    assertOfferRefused(offer.deepCopy().without("custody_file"), "bad_custody_file", "format");
    ObjectNode cut = offer.deepCopy();
    ((ObjectNode) cut.path("custody_file")).put("threshold", 3);
    assertOfferRefused(cut, "bad_custody_file", "signature");
    assertRefused(post("{}"), 400, "bad_request");
    assertThat(node.custody.shares(Purpose.REHEARSE)).isZero();
  }

  @Test
  void bodyOverTheLimitIsRefused() {
    String body = "{\"encrypted_data\":\"" + "00".repeat(1 << 19) + "\"}";

    assertRefused(post(body), 413, "too_large");
  }

  @Test
  void clientThatSendsTooManyIsRefused() {
    serveWith(Map.of("RATE_LIMIT_PER_MINUTE", "1"));

    assertRefused(post("{}"), 400, "bad_request");
    assertRefused(post("{}"), 429, "rate_limited");
  }

  @Test
  void strangersAtTheAddressOfACustodianShutNobodyOut() {
    serveWith(Map.of("RATE_LIMIT_PER_MINUTE", "2", "IN_ENCLAVE", "true"));
    node.custody.verified(node.secret);
    ObjectNode offer = rehearsal(1);
    for (int i = 0; i < 5; i++) {
      assertRefused(post(sealedByAStranger(offer)), 403, "forbidden");
    }

    give(1, rehearsal(1));
    give(2, rehearsal(2));
    give(1, rehearsal(1));
    ObjectNode third = sealedBy(1, offer);
    assertRefused(post(third), 429, "rate_limited");
  }

  private void assertOfferRefused(ObjectNode offer, String code, String words) {
    assertRefused(post(sealedBy(1, offer)), 400, code, words);
  }

  private ObjectNode give(int custodian, ObjectNode offer) {
    Answer answer = post(sealedBy(custodian, offer));
    assertOk(answer);
    ObjectNode opened =
        CUSTODIANS.open(custodian, node.tee.publicKey(), StrictJson.object(answer.body()));
    LiveAnswers.OF_THIS_BUILD.opened("POST", "/custody/shares", offer.toString(), opened);
    return opened;
  }

  private ObjectNode rehearsal(int custodian) {
    return offer(custodian, Purpose.REHEARSE, node.custody.requireFile());
  }

  private ObjectNode offer(int custodian, Purpose purpose, CustodyFile file) {
    return sent(CUSTODIANS.offer(custodian, purpose, file, time.instant()));
  }

  private ObjectNode sent(ShareOffer offer) {
    return CUSTODIANS.sent(offer, node.custody.shareKey().receiver());
  }

  private ObjectNode sealedByAStranger(ObjectNode offer) {
    return TestCustodians.seal(STRANGER, node.tee.publicKey(), offer);
  }

  private ObjectNode sealedBy(int custodian, ObjectNode offer) {
    return CUSTODIANS.seal(custodian, node.tee.publicKey(), offer);
  }

  private Answer post(ObjectNode envelope) {
    return post(envelope.toString());
  }

  private Answer post(String body) {
    return http.send("POST", "/custody/shares", List.of(), body.getBytes(StandardCharsets.UTF_8));
  }
}
