package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.TeePublicKey;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

@WithBothProviders
class ShareSealingTest {
  private static final byte[] CONTEXT = "cluster, anna, 1".getBytes(StandardCharsets.UTF_8);

  private final P384 p384;
  private final SecretSealing sealing;
  private final P384KeyPair custodian;
  private final SecretShare share;
  private final SealedSecret sealed;

  ShareSealingTest(CryptoProviders providers) {
    this.p384 = new P384(providers);
    this.sealing = new SecretSealing(providers);
    this.custodian = p384.generate();
    this.share = SecretShare.of(1, Providers.filled(7));
    this.sealed = sealing.seal(custodian.publicKey(), CONTEXT, share);
  }

  @Test
  void custodianOpensIt() {
    SecretShare opened = sealing.open(custodian, CONTEXT, 1, sealed);

    assertThat(opened.copy()).isEqualTo(share.copy());
    assertThat(opened.matches(share.commitment())).isTrue();
  }

  @Test
  void otherLibrariesOpenIt() {
    byte[] pkcs8 = InsecureSecretAccess.pkcs8(custodian);

    for (CryptoProviders libraries : Providers.all()) {
      P384KeyPair keys = new P384(libraries).importPkcs8(pkcs8);
      SecretSealing theirs = new SecretSealing(libraries);
      assertThat(theirs.open(keys, CONTEXT, 1, sealed).copy()).isEqualTo(share.copy());
    }
  }

  @Test
  void everySealHasItsOwnKeyAndNonce() {
    SealedSecret second = sealing.seal(custodian.publicKey(), CONTEXT, share);

    assertThat(sealed.ephemeralPublicKey()).isNotEqualTo(second.ephemeralPublicKey());
    assertThat(sealed.nonce()).isNotEqualTo(second.nonce());
  }

  @Test
  void anotherKeyOrContextOpensNothing() {
    assertRefused(p384.generate(), CONTEXT, sealed);
    assertThat(Flip.eachBitOf(CONTEXT))
        .allSatisfy(context -> assertRefused(custodian, context, sealed));
    assertRefused(custodian, new byte[0], sealed);
  }

  @Test
  void anyFlippedBitIsRefused() {
    TeePublicKey key = sealed.ephemeralPublicKey();

    assertThat(Flip.eachBitOf(sealed.nonce()))
        .allSatisfy(
            nonce ->
                assertRefused(
                    custodian, CONTEXT, new SealedSecret(key, nonce, sealed.ciphertext())));
    assertThat(Flip.eachBitOf(sealed.ciphertext()))
        .allSatisfy(
            data -> assertRefused(custodian, CONTEXT, new SealedSecret(key, sealed.nonce(), data)));
    assertRefused(
        custodian,
        CONTEXT,
        new SealedSecret(p384.generate().publicKey(), sealed.nonce(), sealed.ciphertext()));
  }

  @Test
  void destroyedShareIsNotSealed() {
    share.destroy();

    assertThatThrownBy(() -> sealing.seal(custodian.publicKey(), CONTEXT, share))
        .isInstanceOf(IllegalStateException.class);
  }

  private void assertRefused(P384KeyPair keys, byte[] context, SealedSecret sealed) {
    assertThatThrownBy(() -> sealing.open(keys, context, 1, sealed))
        .isInstanceOf(DecryptionException.class);
  }
}
