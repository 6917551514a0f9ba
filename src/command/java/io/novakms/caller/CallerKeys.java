package io.novakms.caller;

import io.novakms.crypto.ChannelCipher;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.EnvelopeCipher;
import io.novakms.crypto.MlKem1024;
import io.novakms.grant.GrantToken;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.EncryptedPayload;
import io.novakms.tee.Envelope;
import io.novakms.tee.TeeKeys;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A caller's wallet and envelope key, and any grant that it holds. Safe for use by many threads.
 */
public final class CallerKeys {
  private static final int NONCE_BYTES = 12;

  private final TeeKeys keys;
  private final Wallet wallet;
  private final Eip191 signatures;
  private final EnvelopeCipher cipher;
  private final ChannelCipher channelCipher;

  private final CryptoProviders crypto;
  private final Optional<GrantToken> grant;

  /** Uses {@code keys} with the given cryptography. */
  public CallerKeys(TeeKeys keys, CryptoProviders crypto) {
    this(keys, crypto, Optional.empty());
  }

  private CallerKeys(TeeKeys keys, CryptoProviders crypto, Optional<GrantToken> grant) {
    this.crypto = crypto;
    this.grant = grant;
    this.keys = keys;
    this.wallet = keys.walletKey().wallet();
    this.signatures = new Eip191(crypto);
    this.cipher = new EnvelopeCipher(crypto, keys.envelopeKeys());
    this.channelCipher = new ChannelCipher(crypto);
  }

  /** Returns the wallet's address. */
  public Wallet wallet() {
    return wallet;
  }

  /** Returns the public half of the envelope key. */
  public TeePublicKey publicKey() {
    return keys.envelopeKeys().publicKey();
  }

  /** Returns the same keys as the holder of {@code token}. */
  public CallerKeys holding(GrantToken token) {
    return new CallerKeys(keys, crypto, Optional.of(token));
  }

  /** Returns the grant under which these keys call. */
  public Optional<GrantToken> grant() {
    return grant;
  }

  /** Completes the token that a node has prepared for this issuer. */
  public String signedGrant(String unsigned) {
    return unsigned + "." + sign(GrantToken.issuerText(unsigned));
  }

  /** Signs a request's proof, which for a holder also covers its grant. */
  String prove(String text) {
    return sign(grant.map(token -> token.proofText(text)).orElse(text));
  }

  String sign(String message) {
    return signatures.sign(keys.walletKey(), message);
  }

  Wallet signerOf(String message, String signature) {
    return signatures.recover(message, signature);
  }

  /** Returns the body of a request that carries {@code plain} in an envelope. */
  byte[] seal(TeePublicKey receiver, ObjectNode plain) {
    byte[] nonce = random(NONCE_BYTES);
    byte[] sealed =
        cipher.encrypt(receiver, nonce, plain.toString().getBytes(StandardCharsets.UTF_8));
    Envelope envelope =
        new Envelope(publicKey(), new EncryptedPayload(nonce, sealed), Envelope.FIELD);
    return envelope.toJson().toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the plaintext of an envelope.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  byte[] open(TeePublicKey sender, JsonNode envelope) throws DecryptionException {
    byte[] nonce = Hex.decode(envelope.path(Envelope.NONCE).asString(""));
    byte[] ciphertext = Hex.decode(envelope.path(Envelope.field(envelope)).asString(""));
    EncryptedPayload sealed = new EncryptedPayload(nonce, ciphertext);
    return cipher.decrypt(sender, sealed.nonce(), sealed.ciphertext());
  }

  ChannelCipher channelCipher() {
    return channelCipher;
  }

  MlKem1024 newKem() {
    return new MlKem1024(crypto.random());
  }

  /** Returns fresh random bytes. */
  byte[] random(int length) {
    return crypto.randomBytes(length);
  }

  @Override
  public String toString() {
    return wallet.toString();
  }
}
