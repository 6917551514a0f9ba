package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.WithBothProviders;
import io.novakms.model.Hex;
import org.junit.jupiter.api.Test;

/** The contract, with keys in this process and either set of libraries. */
@WithBothProviders
class KeystoreTeeTest extends TeeContractTest {
  private final TeeKeys keys;
  private final Tee tee;

  KeystoreTeeTest(CryptoProviders providers) {
    this.keys = TeeKeys.generate(providers);
    this.tee = new KeystoreTee(keys, providers);
  }

  @Override
  Tee tee() {
    return tee;
  }

  @Test
  void keysPrintTheirPublicHalvesOnly() {
    assertThat(keys.toString() + tee)
        .contains(tee.wallet().address(), tee.publicKey().hex())
        .doesNotContain(Hex.encode(InsecureSecretAccess.bytes(keys.walletKey())))
        .doesNotContain(Hex.encode(InsecureSecretAccess.pkcs8(keys.envelopeKeys())));
  }
}
