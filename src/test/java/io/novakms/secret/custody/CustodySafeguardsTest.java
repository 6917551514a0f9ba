package io.novakms.secret.custody;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.attestation.OriginRecord;
import io.novakms.attestation.OriginStatement;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.SecretSharing;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.TestGenerations;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.custody.ShareVerdict.Result;
import io.novakms.tee.Tee;
import io.novakms.testing.FailingTee;
import io.novakms.testing.ForwardingTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestCustodians;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Shares and custody files that are valid in all but one respect. */
class CustodySafeguardsTest {
  private static final TestCustodians CUSTODIANS = new TestCustodians();
  private static final Tee SIGNER = CustodyFiles.tee();
  private static final VerifiedSecret SECRET = TestGenerations.verified(1);
  private static final CustodyFile FILE =
      CustodyFiles.maker(CUSTODIANS.twoOfThree(), SIGNER, new ManualTime()).make(SECRET.secret());
  private static final OriginRecord ORIGIN =
      new OriginRecord(
          new OriginStatement(BigInteger.ONE, SIGNER.wallet(), SECRET.hash(), 0, Optional.empty()),
          FILE.signature(),
          "A".repeat(6_000));

  private final ManualTime time = new ManualTime();
  private final FailingTee tee = new FailingTee(SIGNER);
  private final Custody custody = custody(CUSTODIANS.twoOfThree());
  private final CustodyFileReader reader = new CustodyFileReader(CustodyFiles.CRYPTO);

  @Test
  void custodianOfTheFileWhoIsNoLongerInTheSettingsGivesNothing() {
    Custody withoutCarla = custody(new KmsConfig.Custody(CUSTODIANS.all().subList(0, 2), 2));
    withoutCarla.missing(SECRET.hash());

    assertRefusedAs(Kind.FORBIDDEN, () -> withoutCarla.give(key(3), offer(3, FILE)));
    assertThat(withoutCarla.give(key(2), offer(2, FILE)).result()).isEqualTo(Result.COUNTED);
  }

  @Test
  void genuineShareUnderAnotherIndexDoesNotCount() {
    custody.missing(SECRET.hash());
    ObjectNode json = CUSTODIANS.sent(offer(1, FILE), CustodyFiles.SHARE_KEY.receiver());

    for (ObjectNode other :
        List.of(json.deepCopy().put("index", 2), json.deepCopy().put("index", 1.5))) {
      assertRefusedAs(
          Kind.BAD_REQUEST,
          () -> custody.give(key(1), ShareOffer.parse(other, reader, CustodyFiles.SHARE_KEY)));
    }
    assertThat(custody.give(key(1), ShareOffer.parse(json, reader, CustodyFiles.SHARE_KEY)).given())
        .isOne();
  }

  @Test
  void offerFromTheFutureIsRefused() {
    custody.missing(SECRET.hash());
    Instant limit = time.instant().plus(CustodyFiles.OFFERS);

    assertRefusedAs(
        Kind.BAD_REQUEST,
        () ->
            custody.give(key(1), CUSTODIANS.offer(1, Purpose.RECOVER, FILE, limit.plusMillis(1))));
    assertThat(custody.give(key(1), CUSTODIANS.offer(1, Purpose.RECOVER, FILE, limit)).given())
        .isOne();
  }

  @ParameterizedTest
  @CsvSource({"1, RECOVERED", "2, COUNTED"})
  void shareThatExpiresBetweenTwoTicksDoesNotCount(int secondsAfterTick, Result expected) {
    custody.missing(SECRET.hash());
    custody.give(key(1), offer(1, FILE));
    time.advance(Custody.SHARES_KEPT.minusSeconds(2));
    custody.missing(SECRET.hash());
    time.advance(Duration.ofSeconds(secondsAfterTick));

    assertThat(custody.give(key(2), offer(2, FILE)).result()).isEqualTo(expected);
  }

  @Test
  void sharesOfAFalseFileNeitherDisplaceOthersNorCountAsARehearsal() {
    CustodyFile lie = Lies.fileOfAnotherSecret(CUSTODIANS, SECRET.hash());
    custody.missing(SECRET.hash());
    custody.give(key(1), offer(1, FILE));
    custody.give(key(2), offer(2, lie));
    custody.give(key(3), offer(3, lie));

    assertThat(custody.rehearsedGeneration()).isEmpty();
    assertThat(custody.give(key(2), offer(2, FILE)).result()).isEqualTo(Result.RECOVERED);
  }

  @Test
  void rehearsalKeepsItsSharesAcrossTicksAndApartFromARecovery() {
    custody.verified(SECRET);
    custody.give(key(1), CUSTODIANS.offer(1, Purpose.REHEARSE, FILE, time.instant()));
    custody.verified(SECRET);

    assertThat(custody.shares(Purpose.REHEARSE)).isOne();
    assertThat(custody.shares(Purpose.RECOVER)).isZero();
  }

  @Test
  void outdatedFileIsNotHandedOutIfTheNewOneCannotBeSigned() {
    custody.verified(TestGenerations.verified(0));
    assertThat(custody.file()).isPresent();
    tee.failsToSign = true;

    custody.verified(SECRET);

    assertRefusedAs(Kind.UNAVAILABLE, custody::requireFile);
  }

  @Test
  void concurrentPreparationsGetTheSameFile() {
    List<Optional<CustodyFile>> files = new ArrayList<>();
    AtomicReference<Custody> overtaking = new AtomicReference<>();
    Tee slow =
        new ForwardingTee(SIGNER) {
          @Override
          public String sign(String message) {
            Optional.ofNullable(overtaking.getAndSet(null))
                .ifPresent(node -> files.add(node.fileForCandidate(SECRET.secret())));
            return super.sign(message);
          }
        };
    overtaking.set(
        CustodyFiles.custody(
            CUSTODIANS.twoOfThree(), slow, new MasterSecretHolder(), () -> {}, time));

    CustodyFile later = overtaking.get().fileForCandidate(SECRET.secret()).orElseThrow();

    assertThat(files.get(0)).containsSame(later);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'chain_id':1}",
        "{'kms_app_id':77}",
        "{'master_secret_hash':'7777777777777777777777777777777777777777777777777777777777777777'}"
      })
  void shareDoesNotOpenInAFileOfAnotherChainAppOrSecret(String change) {
    ObjectNode json = FILE.toJson();
    json.withObject("/cluster").setAll(StrictJson.object(change.replace('\'', '"')));
    CustodyFile moved = signAndRead(json);

    assertThatThrownBy(() -> CUSTODIANS.key(1).open(moved)).hasMessageContaining("does not open");
  }

  static Stream<Consumer<ObjectNode>> impossibleValues() {
    int overhead = SecretSharing.Encrypted.OVERHEAD;
    return Stream.of(
        json -> json.withObject("/cluster").put("chain_id", 0),
        json -> json.put("encrypted_secret", "11".repeat(overhead + 32)),
        json -> json.put("encrypted_secret", "11".repeat(overhead + 65)),
        json ->
            json.withObject("/custodians/0/sealed_share").put("encrypted_data", "11".repeat(80)));
  }

  @ParameterizedTest
  @MethodSource("impossibleValues")
  void signedFileWithAnImpossibleValueIsRefused(Consumer<ObjectNode> change) {
    ObjectNode json = FILE.toJson();
    assertThat(signAndRead(json).digest()).isEqualTo(FILE.digest());

    change.accept(json);

    assertRefusedAs(Kind.BAD_REQUEST, () -> signAndRead(json));
  }

  @Test
  void validFileInACopyBeyondTheLimitIsRefused() {
    byte[] copy = Arrays.copyOf(FILE.bytes(), CustodyFileReader.MAX_COPY_BYTES + 1);
    Arrays.fill(copy, FILE.bytes().length, copy.length, (byte) ' ');

    assertRefusedAs(Kind.BAD_REQUEST, () -> reader.read(copy));
    assertThat(reader.read(Arrays.copyOf(copy, copy.length - 1)).digest()).isEqualTo(FILE.digest());
  }

  @Test
  void eachPageOfOriginRecordsFitsIntoARequest() {
    assertThat(CustodyOrigins.pages(Collections.nCopies(15, ORIGIN)))
        .extracting(List::size)
        .containsExactly(7, 7, 1);
  }

  @Test
  void copyYieldsNoMoreOriginRecordsThanThereAreGenerations() {
    assertThat(CustodyOrigins.in(CustodyOrigins.copyOf(FILE, Collections.nCopies(65, ORIGIN))))
        .hasSize(64);
  }

  @Test
  void onlyOneCompressedStringIsInflatedAndOnlyUpToTheLimit() throws IOException {
    String line = ORIGIN.toJson() + "\n";

    assertThat(originsIn(compressed(line).repeat(2))).containsExactly(ORIGIN);
    assertThat(originsIn(compressed(line + " ".repeat(CustodyFileReader.MAX_COPY_BYTES) + line)))
        .containsExactly(ORIGIN);
  }

  @Test
  void originRecordThatIsCutToAnImpossibleLengthIsLeftOut() throws IOException {
    assertThat(originsIn("nova-kms-origin:AAAAA," + compressed(ORIGIN.toJson().toString())))
        .containsExactly(ORIGIN);
  }

  /** Release 1.4.0 reads only the records that are not compressed. */
  @Test
  void firstPageOfOriginRecordsIsNotCompressed() {
    String copy = new String(CustodyOrigins.copyOf(FILE, List.of(ORIGIN)), StandardCharsets.UTF_8);

    assertThat(copy).containsOnlyOnce("nova-kms-origin:").doesNotContain("nova-kms-older-origins:");
  }

  @Test
  void offerWithAFractionalTimeIsRefused() {
    ObjectNode json = CUSTODIANS.sent(offer(1, FILE), CustodyFiles.SHARE_KEY.receiver());

    assertThat(ShareOffer.parse(json.put("at_ms", 1), reader, CustodyFiles.SHARE_KEY).at())
        .isEqualTo(Instant.ofEpochMilli(1));
    assertRefusedAs(
        Kind.BAD_REQUEST,
        () -> ShareOffer.parse(json.put("at_ms", 1.5), reader, CustodyFiles.SHARE_KEY));
  }

  @ParameterizedTest
  @EnumSource(Result.class)
  void custodianReadsTheVerdictThatTheNodeSent(Result result) {
    ShareVerdict sent = new ShareVerdict(result, "anna", 1, 2);

    assertThat(ShareVerdict.parse(sent.toJson())).isEqualTo(sent);
  }

  private static List<OriginRecord> originsIn(String copy) {
    return CustodyOrigins.in(copy.getBytes(StandardCharsets.UTF_8));
  }

  private static String compressed(String lines) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream zlib = new DeflaterOutputStream(bytes)) {
      zlib.write(lines.getBytes(StandardCharsets.UTF_8));
    }
    return "nova-kms-older-origins:"
        + Base64.getEncoder().encodeToString(bytes.toByteArray())
        + ",";
  }

  private CustodyFile signAndRead(ObjectNode json) {
    json.remove("signature");
    String text = "NovaKMS:Custody:" + Sha256.hexOf(CanonicalJson.encode(json));
    return reader.read(json.put("signature", SIGNER.sign(text)));
  }

  private ShareOffer offer(int custodian, CustodyFile file) {
    return CUSTODIANS.offer(custodian, Purpose.RECOVER, file, time.instant());
  }

  private static TeePublicKey key(int custodian) {
    return CUSTODIANS.pair(custodian).publicKey();
  }

  private Custody custody(KmsConfig.Custody settings) {
    return CustodyFiles.custody(settings, tee, new MasterSecretHolder(), () -> {}, time);
  }
}
