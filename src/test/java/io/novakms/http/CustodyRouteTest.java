package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.StrictJson;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.Lies;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.testing.AuditLines;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCustodians;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code GET /custody} and {@code POST /custody/shares}. */
class CustodyRouteTest extends ServedNode {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final TestCustodians CUSTODIANS = new TestCustodians();

  private final AuditLines lines = new AuditLines();

  CustodyRouteTest() {
    super(CUSTODIANS.asSettings());
  }

  @AfterEach
  void close() {
    lines.close();
  }

  @Test
  void fileIsServedAsItWasMadeWhetherOrNotTheGateIsOpen() {
    node.custody.verified(node.secret);

    Answer answer = http.send("GET", "/custody");

    assertThat(answer.status()).isEqualTo(200);
    CustodyFile read =
        new CustodyFileReader(CRYPTO).read(answer.body().getBytes(StandardCharsets.UTF_8));
    assertThat(read.signer()).isEqualTo(node.tee.wallet());
    assertThat(read.digest()).isEqualTo(node.custody.requireFile().digest());
    assertThat(answer.header("Cache-Control")).isEqualTo("no-cache");
  }

  @Test
  void whoHasTheFileIsNotSentItAgain() {
    node.custody.verified(node.secret);
    String tag = http.send("GET", "/custody").header("ETag");

    Answer again = http.send("GET", "/custody", "If-None-Match: " + tag);

    assertThat(again.status()).isEqualTo(304);
    assertThat(again.body()).isEmpty();
  }

  @Test
  void conditionThatNamesAnotherFileIsNotMet() {
    node.custody.verified(node.secret);

    Answer unmet = http.send("GET", "/custody", "If-Match: \"another\"");

    assertRefused(unmet, 412, "precondition_failed");
  }

  @Test
  void nodeWithoutAFileSaysWhy() {
    assertRefused(
        http.send("GET", "/custody"), 503, "service_unavailable", "not verified its master secret");

    serve(Map.of());
    assertRefused(http.send("GET", "/custody"), 404, "not_found", "KMS_CUSTODIANS");
  }

  @Test
  void sharesAreRehearsedAndTheAnswerIsSealedForTheGiver() {
    CustodyFile file = fileOfAServingNode();

    ObjectNode first = give(1, Purpose.REHEARSE, file);
    ObjectNode second = give(2, Purpose.REHEARSE, file);

    assertThat(first.toString())
        .isEqualTo("{\"result\":\"counted\",\"custodian\":\"anna\",\"given\":1,\"needed\":2}");
    assertThat(second.path("result").textValue()).isEqualTo("rehearsed");
    assertThat(node.custody.rehearsedAt()).contains(time.instant());
  }

  @Test
  void everyShareIsAuditedUnderTheNameOfItsCustodian() {
    CustodyFile file = fileOfAServingNode();
    give(1, Purpose.REHEARSE, file);
    give(2, Purpose.REHEARSE, file);
    post(sealedBy(3, offer(3, Purpose.RECOVER, file)));

    assertThat(lines.events())
        .extracting(
            line ->
                Stream.of("event", "outcome", "by", "user", "detail")
                    .map(name -> line.path(name).textValue())
                    .collect(Collectors.joining(" ")))
        .containsExactly(
            "custody.share ok custodian anna null",
            "custody.rehearse ok custodian ben null",
            "custody.share refused custodian carla share_not_wanted");
  }

  @Test
  void sharesThatMakeAnotherSecretAreARefusalInTheAuditLog() {
    node.custody.verified(node.secret);
    CustodyFile lie = Lies.fileOfAnotherSecret(CUSTODIANS, node.secret.hash());
    give(1, Purpose.REHEARSE, lie);

    assertThat(give(2, Purpose.REHEARSE, lie).path("result").textValue())
        .isEqualTo("of_another_secret");
    assertThat(lines.last().path("event").textValue()).isEqualTo("custody.rehearse");
    assertThat(lines.last().path("outcome").textValue()).isEqualTo("refused");
    assertThat(lines.last().path("detail").textValue()).isEqualTo("of_another_secret");
  }

  @Test
  void shareThatWasTakenIsAuditedAsSuchThoughTheAnswerCanNotBeSealed() {
    CustodyFile file = fileOfAServingNode();
    ShareOffer offer = CUSTODIANS.offer(1, Purpose.REHEARSE, file, time.instant());
    node.tee.failsToEncrypt = true;
    Answer answer = post(sealedBy(1, offer.toJson()));

    assertRefused(answer, 503, "service_unavailable");
    assertThat(lines.last().path("outcome").textValue()).isEqualTo("failed");
    assertThat(lines.last().path("detail").textValue()).isEqualTo("answer_not_sent");
    assertThat(node.custody.shares(Purpose.REHEARSE)).isEqualTo(1);
  }

  @Test
  void shareOfAStrangerIsRefusedBeforeItIsOpened() {
    CustodyFile file = fileOfAServingNode();
    P384KeyPair stranger = new P384(CRYPTO).generate();
    ShareOffer offer = CUSTODIANS.offer(1, Purpose.REHEARSE, file, time.instant());

    Answer answer = post(TestCustodians.seal(stranger, node.tee.publicKey(), offer.toJson()));

    assertRefused(answer, 403, "forbidden");
    assertThat(node.custody.shares(Purpose.REHEARSE)).isZero();
  }

  @Test
  void strangerUnderTheKeyOfACustodianProvesNothing() {
    CustodyFile file = fileOfAServingNode();
    P384KeyPair stranger = new P384(CRYPTO).generate();
    ObjectNode envelope =
        TestCustodians.seal(stranger, node.tee.publicKey(), offer(1, Purpose.REHEARSE, file));
    envelope.put("sender_tee_pubkey", CUSTODIANS.key(1).publicKey().hex());

    assertRefused(post(envelope), 400, "bad_request");
  }

  @Test
  void shareThatIsSentAgainIsRefused() {
    CustodyFile file = fileOfAServingNode();
    ObjectNode envelope = sealedBy(1, offer(1, Purpose.REHEARSE, file));
    assertThat(post(envelope).status()).isEqualTo(200);

    assertRefused(post(envelope), 403, "unauthorized");
  }

  @Test
  void whatIsNoShareIsRefusedWithItsReason() {
    CustodyFile file = fileOfAServingNode();
    ObjectNode offer = offer(1, Purpose.REHEARSE, file);
    assertOfferRefused(offer.deepCopy().put("type", "share"), "bad_request", "type");
    assertOfferRefused(offer.deepCopy().put("purpose", "keep"), "bad_request", "purpose");
    assertOfferRefused(offer.deepCopy().put("index", 0), "bad_request", "index");
    assertOfferRefused(offer.deepCopy().put("index", "1"), "bad_request", "index");
    assertOfferRefused(offer.deepCopy().put("share", "00"), "bad_request", "share");
    assertOfferRefused(offer.deepCopy().putNull("share"), "bad_request", "share");
    assertOfferRefused(offer.deepCopy().put("at_ms", "now"), "bad_request", "at_ms");
    assertOfferRefused(
        offer.deepCopy().put("share", "00".repeat(32)), "wrong_share", "the share of anna");
    assertOfferRefused(offer.deepCopy().without("custody_file"), "bad_custody_file", "format");
    ObjectNode cut = offer.deepCopy();
    ((ObjectNode) cut.path("custody_file")).put("threshold", 3);
    assertOfferRefused(cut, "bad_custody_file", "signature");
    assertRefused(post("{}"), 400, "bad_request");
    assertThat(node.custody.shares(Purpose.REHEARSE)).isZero();
  }

  @Test
  void bodyOverTheLimitIsRefused() {
    fileOfAServingNode();
    String body = "{\"encrypted_data\":\"" + "00".repeat(1 << 17) + "\"}";

    assertRefused(post(body), 413, "too_large");
  }

  @Test
  void clientThatSendsTooManyIsRefused() {
    Map<String, String> settings = new HashMap<>(CUSTODIANS.asSettings());
    settings.put("RATE_LIMIT_PER_MINUTE", "1");
    serve(settings);

    assertRefused(post("{}"), 400, "bad_request");
    assertRefused(post("{}"), 429, "rate_limited");
  }

  @Test
  void strangersAtTheAddressOfACustodianShutNobodyOut() {
    Map<String, String> settings = new HashMap<>(CUSTODIANS.asSettings());
    settings.put("RATE_LIMIT_PER_MINUTE", "2");
    settings.put("IN_ENCLAVE", "true");
    serve(settings);
    CustodyFile file = fileOfAServingNode();
    P384KeyPair stranger = new P384(CRYPTO).generate();
    ObjectNode offer = offer(1, Purpose.REHEARSE, file);
    for (int i = 0; i < 5; i++) {
      assertRefused(
          post(TestCustodians.seal(stranger, node.tee.publicKey(), offer)), 403, "forbidden");
    }

    give(1, Purpose.REHEARSE, file);
    give(2, Purpose.REHEARSE, file);
    give(1, Purpose.REHEARSE, file);
    ObjectNode third = sealedBy(1, offer);
    assertRefused(post(third), 429, "rate_limited");
  }

  private void assertOfferRefused(ObjectNode offer, String code, String words) {
    Answer answer = post(sealedBy(1, offer));
    assertRefused(answer, 400, code);
    assertThat(answer.body()).contains(words);
  }

  private CustodyFile fileOfAServingNode() {
    node.custody.verified(node.secret);
    return node.custody.requireFile();
  }

  private ObjectNode give(int custodian, Purpose purpose, CustodyFile file) {
    ObjectNode offer = offer(custodian, purpose, file);
    Answer answer = post(sealedBy(custodian, offer));
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    ObjectNode opened =
        CUSTODIANS.open(custodian, node.tee.publicKey(), StrictJson.object(answer.body()));
    LiveAnswers.OF_THIS_BUILD.opened("POST", "/custody/shares", offer.toString(), opened);
    return opened;
  }

  private ObjectNode offer(int custodian, Purpose purpose, CustodyFile file) {
    return CUSTODIANS.offer(custodian, purpose, file, time.instant()).toJson();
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
