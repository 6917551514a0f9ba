package io.novakms.devnet;

import io.novakms.client.Envelope;
import io.novakms.client.InstanceKeys;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.EnvelopeCipher;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.WalletKey;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;

/**
 * The two key pairs of an app's instance. They are used by the node's cryptography, which is many
 * times faster than the client library's own: benchmarks measure nodes, and not their callers. Safe
 * for use by many threads.
 */
public final class AppKeys {
  private static final int NONCE_BYTES = 12;

  private final WalletKey walletKey;
  private final Wallet wallet;
  private final TeePublicKey publicKey;
  private final Eip191 signatures;
  private final EnvelopeCipher cipher;
  private final SecureRandom random = new SecureRandom();

  private AppKeys(WalletKey walletKey, P384KeyPair envelopeKeys, CryptoProviders crypto) {
    this.walletKey = walletKey;
    this.wallet = walletKey.wallet();
    this.publicKey = envelopeKeys.publicKey();
    this.signatures = new Eip191(crypto);
    this.cipher = new EnvelopeCipher(crypto, envelopeKeys);
  }

  /** Fresh keys. */
  public static AppKeys random() {
    CryptoProviders crypto = CryptoProviders.available();
    return new AppKeys(WalletKey.generate(crypto), new P384(crypto).generate(), crypto);
  }

  /** The keys of an emulated enclave. */
  public static AppKeys of(CapsuleIdentity identity) {
    CryptoProviders crypto = CryptoProviders.available();
    return new AppKeys(
        WalletKey.of(Hex.decode(identity.walletPrivateKey()), crypto),
        new P384(crypto).importPkcs8(Hex.decode(identity.teePrivateKeyPkcs8())),
        crypto);
  }

  /** The address that the registry has to know. */
  public Wallet wallet() {
    return wallet;
  }

  /** The public key that the registry has to know. */
  public TeePublicKey publicKey() {
    return publicKey;
  }

  /** The same for the library that apps use. */
  public InstanceKeys forClients() {
    return new ForClients();
  }

  private final class ForClients implements InstanceKeys {
    @Override
    public String wallet() {
      return wallet.address();
    }

    @Override
    public String teePubkey() {
      return publicKey.hex();
    }

    @Override
    public String sign(String text) {
      return signatures.sign(walletKey, text);
    }

    @Override
    public String signerOf(String text, String signature) {
      try {
        return signatures.recover(text, signature).address();
      } catch (KmsException e) {
        throw new IllegalArgumentException("that is no signature", e);
      }
    }

    @Override
    public Envelope seal(String receiver, String text) {
      byte[] nonce = new byte[NONCE_BYTES];
      random.nextBytes(nonce);
      byte[] plain = text.getBytes(StandardCharsets.UTF_8);
      byte[] sealed = cipher.encrypt(TeePublicKey.parse(receiver), nonce, plain);
      return new Envelope(publicKey.hex(), Hex.encode(nonce), Hex.encode(sealed));
    }

    @Override
    public String open(String sender, Envelope envelope) {
      byte[] nonce = Hex.decode(envelope.nonce(), NONCE_BYTES);
      byte[] sealed = Hex.decode(envelope.encryptedData());
      try {
        byte[] plain = cipher.decrypt(TeePublicKey.parse(sender), nonce, sealed);
        return new String(plain, StandardCharsets.UTF_8);
      } catch (DecryptionException e) {
        throw new IllegalArgumentException("it is not from that sender", e);
      }
    }
  }

  /** The wallet. */
  @Override
  public String toString() {
    return wallet.toString();
  }
}
