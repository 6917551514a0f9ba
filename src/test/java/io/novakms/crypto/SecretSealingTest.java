package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.Hex;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@WithBothProviders
class SecretSealingTest {
  private final SecretSealing sealing;
  private final MasterSecret secret;
  private final P384KeyPair requester;
  private final ObjectNode sealed;

  SecretSealingTest(CryptoProviders providers) {
    this.sealing = new SecretSealing(providers);
    this.secret = Providers.secret(3, providers);
    this.requester = sealing.requestKeys();
    this.sealed = sealing.seal(requester.publicKey(), secret).toJson();
  }

  @Test
  void requesterOpensItWithEitherLibrary() {
    byte[] pkcs8 = InsecureSecretAccess.pkcs8(requester);

    for (CryptoProviders libraries : Providers.all()) {
      P384KeyPair keys = new P384(libraries).importPkcs8(pkcs8);
      assertThat(new SecretSealing(libraries).open(keys, SealedSecret.parse(sealed)))
          .isEqualTo(secret);
    }
  }

  @Test
  void noOtherKeyOpensIt() {
    assertRefused(sealing.requestKeys(), sealed);
  }

  @Test
  void everySealHasItsOwnKeyAndNonce() {
    SealedSecret first = sealing.seal(requester.publicKey(), secret);
    SealedSecret second = sealing.seal(requester.publicKey(), secret);

    assertThat(first.ephemeralPublicKey()).isNotEqualTo(second.ephemeralPublicKey());
    assertThat(first.nonce()).isNotEqualTo(second.nonce());
  }

  @Test
  void anyFlippedBitOfAnyFieldIsRefused() {
    for (String field : new String[] {"ephemeral_pubkey", "nonce", "encrypted_data"}) {
      assertThat(Flip.eachBitOf(Hex.decode(sealed.get(field).stringValue())))
          .allSatisfy(
              altered ->
                  assertRefused(requester, sealed.deepCopy().put(field, Hex.encode(altered))));
    }
  }

  @Test
  void otherFormsThatTheProtocolAllowsOpen() {
    String data = sealed.remove("encrypted_data").stringValue();
    sealed.put("ciphertext", "0x" + data.toUpperCase(Locale.ROOT));

    assertThat(sealing.open(requester, SealedSecret.parse(sealed))).isEqualTo(secret);
  }

  @Test
  void malformedFieldsAreRefused() {
    for (String field : new String[] {"ephemeral_pubkey", "nonce", "encrypted_data"}) {
      assertRefused(requester, sealed.deepCopy().without(field));
      assertRefused(requester, sealed.deepCopy().putNull(field));
      assertRefused(requester, sealed.deepCopy().put(field, 5));
      assertRefused(requester, sealed.deepCopy().put(field, ""));
      assertRefused(requester, sealed.deepCopy().put(field, "zz"));
      assertRefused(
          requester, sealed.deepCopy().put(field, sealed.get(field).stringValue() + "00"));
    }
    assertRefused(requester, sealed.arrayNode());
    assertRefused(requester, sealed.nullNode());
    assertRefused(requester, sealed.stringNode("sealed"));
  }

  @Test
  void destroyedSecretIsNotSealed() {
    secret.destroy();

    assertThatThrownBy(() -> sealing.seal(requester.publicKey(), secret))
        .hasMessageContaining("given up its secret");
  }

  private void assertRefused(P384KeyPair keys, JsonNode sealed) {
    assertThatThrownBy(() -> sealing.open(keys, SealedSecret.parse(sealed)))
        .isInstanceOfAny(DecryptionException.class, IllegalArgumentException.class);
  }
}
