package io.novakms.tee;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.EnvelopeCipher;
import io.novakms.diagnostics.CacheCounts;
import io.novakms.model.KmsException;
import io.novakms.model.Parsing;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The TEE's replacement on a plain server: the keys are in this process, and come from a file. It
 * attests nothing, and is never chosen in an enclave. Safe for use by many threads.
 */
public final class KeystoreTee implements Tee {
  private static final int NONCE_BYTES = 12;
  private static final int REMEMBERED_NONCES = 1 << 16;

  private final TeeKeys keys;
  private final Wallet wallet;
  private final Eip191 eip191;
  private final EnvelopeCipher envelopes;
  private final ReplayGuard guard;
  private final CryptoProviders providers;
  private final Optional<SealedSecrets> secrets;
  private final KeyOrigin origin;

  /** A TEE with the given keys, which keeps no master secret over a restart. */
  public KeystoreTee(TeeKeys keys, CryptoProviders providers) {
    this(keys, providers, Optional.empty(), KeyOrigin.EXISTING_KEY_STORE);
  }

  /** As above; {@code secrets}, where there are any, keep master secrets over a restart. */
  KeystoreTee(
      TeeKeys keys, CryptoProviders providers, Optional<SealedSecrets> secrets, KeyOrigin origin) {
    this.origin = origin;
    this.secrets = secrets;
    this.keys = keys;
    this.wallet = keys.walletKey().wallet();
    this.eip191 = new Eip191(providers);
    this.envelopes = new EnvelopeCipher(providers, keys.envelopeKeys());
    this.guard = new ReplayGuard(providers, REMEMBERED_NONCES);
    this.providers = providers;
  }

  @Override
  public Optional<SealedSecrets> sealedSecrets() {
    return secrets;
  }

  @Override
  public KeyOrigin keyOrigin() {
    return origin;
  }

  @Override
  public Wallet wallet() {
    return wallet;
  }

  @Override
  public TeePublicKey publicKey() {
    return keys.envelopeKeys().publicKey();
  }

  @Override
  public String sign(String message) {
    return eip191.sign(keys.walletKey(), message);
  }

  @Override
  public SignedTransaction signTransaction(UnsignedTransaction transaction) {
    return Eip1559.signed(transaction, keys.walletKey().sign(Eip1559.signingHash(transaction)));
  }

  @Override
  public byte[] random(int length) {
    return providers.randomBytes(length);
  }

  @Override
  public EncryptedPayload encrypt(TeePublicKey receiver, String plaintext) {
    byte[] nonce = random(NONCE_BYTES);
    byte[] text = plaintext.getBytes(StandardCharsets.UTF_8);
    return new EncryptedPayload(nonce, envelopes.encrypt(receiver, nonce, text));
  }

  @Override
  public String decrypt(TeePublicKey sender, EncryptedPayload sealed) {
    byte[] plaintext;
    try {
      plaintext = envelopes.decrypt(sender, sealed.nonce(), sealed.ciphertext());
    } catch (DecryptionException e) {
      throw new KmsException(KmsException.Kind.BAD_REQUEST, "the envelope is not authentic", e);
    }
    if (!guard.remember(sender, sealed.nonce())) {
      throw KmsException.badRequest("the nonce of the envelope was used before");
    }
    return Parsing.utf8(plaintext)
        .orElseThrow(() -> KmsException.badRequest("the envelope's content is not UTF-8"));
  }

  @Override
  public Optional<CacheCounts> agreements() {
    return Optional.of(envelopes.agreements());
  }
}
