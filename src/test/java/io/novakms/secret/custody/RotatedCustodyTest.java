package io.novakms.secret.custody;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384;
import io.novakms.crypto.SecretSharing;
import io.novakms.model.Custodian;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.custody.ShareVerdict.Result;
import io.novakms.testing.ManualTime;
import io.novakms.testing.RotatedSecrets;
import io.novakms.testing.TestCustodians;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Custody of a master secret that has several generations. */
class RotatedCustodyTest {
  private final MasterSecret old = RotatedSecrets.of(1);
  private final MasterSecret rotated = RotatedSecrets.of(1, 2);
  private final ManualTime time = new ManualTime();
  private final TestCustodians custodians = new TestCustodians();
  private final MasterSecretHolder holder = new MasterSecretHolder();
  private final Custody custody = custody(custodians.twoOfThree());
  private final CustodyFileReader reader = new CustodyFileReader(CustodyFiles.CRYPTO);

  @Test
  void candidatesFileBecomesCurrentOnlyWithItsSecret() {
    custody.verified(TestSecrets.verified(old));
    CustodyFile current = custody.requireFile();

    CustodyFile prepared = custody.fileForCandidate(rotated).orElseThrow();
    custody.verified(TestSecrets.verified(old));

    assertThat(custody.fileForCandidate(rotated)).containsSame(prepared);
    assertThat(custody.requireFile()).isSameAs(current);
    custody.verified(TestSecrets.verified(rotated));
    assertThat(custody.requireFile()).isSameAs(prepared);
  }

  @Test
  void fileOfAnAbortedCandidateNeverBecomesCurrent() {
    custody.fileForCandidate(RotatedSecrets.of(1, 9));

    custody.verified(TestSecrets.verified(rotated));

    assertThat(custody.requireFile().cluster().secretHash()).isEqualTo(rotated.hash());
  }

  @Test
  void candidateHasNoFileWithoutCustodians() {
    assertThat(custody(KmsConfig.Custody.NONE).fileForCandidate(rotated)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, MasterSecret.MAX_GENERATION})
  void savedFileOfACandidateRecoversAnotherNode(int generation) {
    MasterSecret secret = ofGeneration(generation);
    CustodyFile file = reader.read(fileOf(secret).bytes());
    assertThat(file.generation()).isEqualTo(generation);
    assertThat(file.toJson().path("format").asString())
        .isEqualTo(generation == 0 ? "nova-kms-custody-1" : "nova-kms-custody-2");
    custody.missing(secret.hash());

    assertThat(give(3, Purpose.RECOVER, file)).isEqualTo(Result.COUNTED);
    assertThat(custody.rehearsedGeneration()).isEmpty();
    assertThat(give(1, Purpose.RECOVER, file)).isEqualTo(Result.RECOVERED);

    assertThat(TestSecrets.verified(holder).secret()).isEqualTo(secret);
    assertThat(custody.rehearsedGeneration()).hasValue(generation);
  }

  @Test
  void rehearsalBeforeARotationCountsForTheOldGenerationOnly() {
    rehearse(old);
    custody.verified(TestSecrets.verified(rotated));
    assertThat(custody.rehearsedGeneration()).hasValue(0);

    rehearse(rotated);

    assertThat(custody.rehearsedGeneration()).hasValue(1);
  }

  @Test
  void outdatedFileIsRefused() {
    custody.missing(rotated.hash());

    assertThatThrownBy(() -> give(1, Purpose.RECOVER, fileOf(old)))
        .hasMessageContaining("use the file that the rotation created");
    assertThat(custody.shares(Purpose.RECOVER)).isZero();
  }

  @Test
  void ciphertextOfAnotherFileRecoversNothing() {
    CustodyFile file = fileOf(rotated);
    CustodyFile mixed =
        CustodyFile.signed(
            file.cluster(),
            2,
            file.createdAt(),
            file.entries(),
            fileOf(rotated).encryptedSecret(),
            CustodyFiles.tee());
    custody.missing(rotated.hash());
    give(1, Purpose.RECOVER, mixed);

    assertThat(give(2, Purpose.RECOVER, mixed)).isEqualTo(Result.OF_ANOTHER_SECRET);
    assertThat(holder.status().isInitialized()).isFalse();
  }

  @Test
  void signatureCoversTheCiphertextAndTheFormat() {
    ObjectNode json = fileOf(rotated).toJson();
    String hex = json.path("encrypted_secret").asString();
    ObjectNode without = json.deepCopy();
    without.remove("encrypted_secret");

    for (ObjectNode changed :
        List.of(
            without,
            without.deepCopy().put("format", "nova-kms-custody-1"),
            json.deepCopy().put("format", "nova-kms-custody-1"),
            json.deepCopy().put("encrypted_secret", hex.substring(2)),
            json.deepCopy().put("encrypted_secret", "00".repeat(hex.length() / 2)))) {
      assertThatThrownBy(() -> reader.read(changed))
          .isInstanceOfSatisfying(
              KmsException.class, e -> assertThat(e.code()).isEqualTo(CustodyFileReader.BAD_FILE));
    }
  }

  @Test
  void sharesProduceAKeyThatOpensTheCiphertextAsTheManualSays() throws Exception {
    CustodyFile file = fileOf(rotated);
    byte[] ciphertext = Hex.decode(file.encryptedSecret().orElseThrow());
    byte[] key =
        InsecureSecretAccess.bytes(
            new SecretSharing(CustodyFiles.CRYPTO)
                .combine(List.of(custodians.key(1).open(file), custodians.key(2).open(file))));

    Cipher aes = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
    aes.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(key, "AES"),
        new GCMParameterSpec(128, ciphertext, 0, 12));

    assertThat(aes.doFinal(ciphertext, 12, ciphertext.length - 12))
        .isEqualTo(InsecureSecretAccess.bytes(rotated));
  }

  @Test
  void largestFileStaysWithinTheLimit() {
    P384 keys = new P384(CustodyFiles.CRYPTO);
    List<Custodian> many =
        IntStream.range(10, 10 + CustodyFile.MAX_ENTRIES)
            .mapToObj(i -> new Custodian("c".repeat(30) + i, keys.generate().publicKey()))
            .toList();

    Optional<CustodyFile> file =
        custody(new KmsConfig.Custody(many, 2))
            .fileForCandidate(ofGeneration(MasterSecret.MAX_GENERATION));

    assertThat(file.orElseThrow().bytes()).hasSizeLessThan(CustodyFile.MAX_BYTES);
  }

  @Test
  void digestDependsOnTheKeysAndTheThresholdButNotOnTheOrder() {
    List<Custodian> all = custodians.all();

    assertThat(digest(List.of(all.get(2), all.get(0), all.get(1)), 2))
        .isEqualTo(digest(all, 2))
        .isNotIn(digest(all, 3), digest(all.subList(0, 2), 2), "");
    assertThat(custody(KmsConfig.Custody.NONE).custodiansDigest()).isEmpty();
  }

  private String digest(List<Custodian> group, int threshold) {
    return custody(new KmsConfig.Custody(group, threshold)).custodiansDigest();
  }

  private void rehearse(MasterSecret secret) {
    custody.verified(TestSecrets.verified(secret));
    give(1, Purpose.REHEARSE, custody.requireFile());
    assertThat(give(2, Purpose.REHEARSE, custody.requireFile())).isEqualTo(Result.REHEARSED);
  }

  private static MasterSecret ofGeneration(int generation) {
    return RotatedSecrets.of(IntStream.rangeClosed(1, generation + 1).toArray());
  }

  /** Returns a file that another node made. */
  private CustodyFile fileOf(MasterSecret secret) {
    return custody(custodians.twoOfThree()).fileForCandidate(secret).orElseThrow();
  }

  private Result give(int custodian, Purpose purpose, CustodyFile file) {
    ShareOffer offer = custodians.offer(custodian, purpose, file, time.instant());
    return custody.give(custodians.key(custodian).publicKey(), offer).result();
  }

  private Custody custody(KmsConfig.Custody settings) {
    return CustodyFiles.custody(settings, CustodyFiles.tee(), holder, () -> {}, time);
  }
}
