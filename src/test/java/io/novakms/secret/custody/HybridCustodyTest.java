package io.novakms.secret.custody;

import static io.novakms.secret.custody.CustodyFiles.CRYPTO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSharing;
import io.novakms.crypto.Sha256;
import io.novakms.custodian.CustodianKey;
import io.novakms.model.Custodian;
import io.novakms.model.KmsException;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.tee.Tee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.RotatedSecrets;
import io.novakms.testing.TestCustodians;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** The third format of the custody file, and shares in the hybrid form. */
class HybridCustodyTest {
  private static final TestCustodians HYBRID = new TestCustodians(3);
  private static final MasterSecret SECRET = RotatedSecrets.of(1);

  private final ManualTime time = new ManualTime();
  private final Tee tee = CustodyFiles.tee();
  private final ShareKey key = new ShareKey(tee, CRYPTO);
  private final CustodyFileReader reader = new CustodyFileReader(CRYPTO);

  @ParameterizedTest
  @CsvSource({"3, false", "3, true", "1, false", "1, true"})
  void thresholdOfAnyKindOfKeysRecoversTheSecret(int hybrid, boolean isRotated) {
    TestCustodians custodians = new TestCustodians(hybrid);
    MasterSecret secret = isRotated ? RotatedSecrets.of(1, 2) : SECRET;

    CustodyFile file = reader.read(make(custodians, secret).bytes());

    assertThat(file.toJson().path("format").asString()).isEqualTo("nova-kms-custody-3");
    assertThat(file.toJson().findValues("sealed_share")).hasSize(3 - hybrid);
    assertThat(
            file.secretFrom(
                List.of(custodians.key(1).open(file), custodians.key(3).open(file)),
                new SecretSharing(CRYPTO)))
        .contains(secret);
  }

  @Test
  void envelopeKeyAloneOpensNoShare() {
    CustodianKey curveOnly = new CustodianKey(HYBRID.pair(1), Optional.empty(), CRYPTO);

    assertThatThrownBy(() -> curveOnly.open(make(HYBRID, SECRET)))
        .hasMessageContaining("sealed to a hybrid key");
  }

  @Test
  void fileThatIsRelabelledAndSignedAgainIsRefused() {
    ObjectNode json = make(HYBRID, SECRET).toJson().put("format", "nova-kms-custody-1");
    json.remove("signature");
    json.put("signature", tee.sign("NovaKMS:Custody:" + Sha256.hexOf(CanonicalJson.encode(json))));

    assertThatThrownBy(() -> reader.read(json)).hasMessageContaining("values in another form");
  }

  @Test
  void membersWithAnotherHybridKeyHaveAnotherDigest() {
    Custodian anna = HYBRID.all().get(0);
    Custodian changed = new Custodian("anna", anna.publicKey(), HYBRID.all().get(2).hybridKey());

    assertThat(digestWith(changed)).isNotEqualTo(digestWith(anna));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void shareOfAnyFormatTravelsInTheHybridForm(int hybrid) {
    TestCustodians custodians = new TestCustodians(hybrid);
    CustodyFile file = make(custodians, SECRET);

    ObjectNode json = hybridOffer(custodians, file);

    assertThat(json.has("share")).isFalse();
    assertThat(file.entries().get(0).isOf(ShareOffer.parse(json, reader, key).share())).isTrue();
  }

  @Test
  void shareThatIsNotSealedForTheHybridKeyIsRefused() {
    CustodyFile file = make(HYBRID, SECRET);
    ObjectNode former = hybridOffer(HYBRID, file).put("share", "00".repeat(32));
    former.remove("hybrid_share");

    assertThatThrownBy(() -> ShareOffer.parse(former, reader, key))
        .hasMessageContainingAll("hybrid_share", "command of release 1.11.0 or later");
  }

  @ParameterizedTest
  @ValueSource(strings = {"purpose", "index", "file", "process"})
  void shareOpensOnlyForWhatItWasSealed(String changed) {
    ObjectNode json = hybridOffer(HYBRID, make(HYBRID, SECRET));
    switch (changed) {
      case "purpose" -> json.put("purpose", "recover");
      case "index" -> json.put("index", 2);
      case "file" -> json.set("custody_file", make(HYBRID, SECRET).toJson());
      default -> key.destroy();
    }

    assertThatThrownBy(() -> ShareOffer.parse(json, reader, key))
        .isInstanceOfSatisfying(
            KmsException.class, refusal -> assertThat(refusal.code()).isEqualTo(ShareKey.CHANGED));
  }

  private ObjectNode hybridOffer(TestCustodians custodians, CustodyFile file) {
    ShareOffer offer = custodians.offer(1, Purpose.REHEARSE, file, time.instant());
    return custodians.key(1).hybridForm(offer, key.receiver());
  }

  private CustodyFile make(TestCustodians custodians, MasterSecret secret) {
    return CustodyFiles.maker(custodians.twoOfThree(), tee, time).make(secret);
  }

  private String digestWith(Custodian first) {
    KmsConfig.Custody settings = new KmsConfig.Custody(List.of(first, HYBRID.all().get(1)), 2);
    return CustodyFiles.custody(settings, tee, new MasterSecretHolder(), () -> {}, time)
        .custodiansDigest();
  }
}
