package io.novakms.secret.custody;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.Hpke;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.HybridKeyPair;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.WalletKey;
import io.novakms.handover.HybridHandovers;
import io.novakms.model.Custodian;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.FrozenCluster;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** The texts of section 21 of the protocol, against known answers that other libraries computed. */
class HybridVectorsTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private final JsonNode known =
      StrictJson.value(Files.readString(Path.of("src/test/resources/vectors/hybrid-sealing.json")));
  private final HybridKeyPair keys = new Hpke(CRYPTO).importSeed(Hex.decode(text("/seed")));
  private final TeePublicKey p384 = TeePublicKey.parse(text("/p384_key"));
  private final WalletKey wallet = WalletKey.of(Hex.decode(text("/wallet_private_key")), CRYPTO);
  private final Tee tee = new KeystoreTee(new TeeKeys(wallet, new P384(CRYPTO).generate()), CRYPTO);
  private final SecretSealing sealing = new SecretSealing(CRYPTO);
  private final HybridHandovers handovers =
      TestHandovers.of(TestSettings.with(Map.of("KMS_APP_ID", "7")), tee, Clock.systemUTC())
          .hybrid();
  private final CustodyFile file =
      new CustodyFileReader(CRYPTO)
          .read(new FrozenCluster("1.11.0").bytes("generation-1/custody.json"));

  HybridVectorsTest() throws IOException {}

  @Test
  void requesterSignsTheKnownText() {
    assertThat(keys.publicKey()).hasToString(text("/hybrid_key"));
    assertThat(
            handovers.offer(text("/request/x_kms_signature"), p384, keys.publicKey()).signature())
        .isEqualToIgnoringCase(text("/request/hybrid_signature"));
  }

  @Test
  void handoversOpenWithAndWithoutATie() {
    MasterSecret secret = MasterSecret.of(Hex.decode(text("/secret")));
    Optional<String> cluster = Optional.of(text("/tied_handover/cluster"));

    assertThat(handovers.open(sealing, keys, box("/handover"), Optional.empty())).contains(secret);
    assertThat(handovers.open(sealing, keys, box("/tied_handover"), cluster)).contains(secret);
  }

  @Test
  void custodianHasTheKnownKeyAndFingerprint() {
    Custodian custodian = new Custodian("anna", p384, Optional.of(keys.publicKey()));

    assertThat(custodian).hasToString(text("/custodian/line"));
    assertThat(Custodian.parse(text("/custodian/line"))).isEqualTo(custodian);
    assertThat(custodian.fingerprint()).isEqualTo(text("/custodian/fingerprint"));
  }

  @Test
  void storedShareOpens() {
    assertShare("/stored_share", CustodyFile.hybridInfo(file.cluster(), "cleo", 3));
  }

  @ParameterizedTest
  @EnumSource
  void givenShareOpens(Purpose purpose) {
    assertShare(
        "/given_share_" + purpose.word(), ShareReceiver.info(wallet.wallet(), file, 3, purpose));
  }

  @Test
  void custodianAcceptsTheKnownShareKey() {
    JsonNode response = known.at("/share_key/response");

    assertThat(ShareReceiver.verified(response, wallet.wallet(), p384, new Eip191(CRYPTO)))
        .map(ShareReceiver::key)
        .contains(keys.publicKey());
  }

  private void assertShare(String pointer, byte[] info) {
    assertThat(info).asString().isEqualTo(text(pointer + "/info"));
    assertThat(InsecureSecretAccess.bytes(sealing.open(keys, info, 3, box(pointer))))
        .isEqualTo(Hex.decode(text("/secret")));
  }

  private HybridBox box(String pointer) {
    return HybridBox.parse(known.requiredAt(pointer + "/box"));
  }

  private String text(String pointer) {
    return known.requiredAt(pointer).asString();
  }
}
