package io.novakms.dev.capsule;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeIdentity;
import io.novakms.tee.TeeKeys;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.ECKeyPair;
import org.web3j.utils.Numeric;

/**
 * The two key pairs of one emulated enclave. They are of the devnet, and no secret.
 *
 * @param wallet on secp256k1
 * @param teeKeys on P-384
 */
public record CapsuleIdentity(Credentials wallet, KeyPair teeKeys) {
  private static final int KEY_DIGITS = 64;

  /** Returns an identity with the same keys as {@code keys}. */
  public static CapsuleIdentity of(TeeKeys keys) {
    try {
      KeyFactory factory = KeyFactory.getInstance("EC", "SunEC");
      P384KeyPair envelope = keys.envelopeKeys();
      return new CapsuleIdentity(
          Credentials.create(ECKeyPair.create(InsecureSecretAccess.bytes(keys.walletKey()))),
          new KeyPair(
              factory.generatePublic(new X509EncodedKeySpec(envelope.publicKey().spki())),
              factory.generatePrivate(
                  new PKCS8EncodedKeySpec(InsecureSecretAccess.pkcs8(envelope)))));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK can't read a P-384 key", e);
    }
  }

  /** Returns the same keys in the node's own types. */
  public TeeKeys keys(CryptoProviders crypto) {
    return new TeeKeys(
        WalletKey.of(Hex.decode(walletPrivateKey()), crypto),
        new P384(crypto).importPkcs8(teeKeys.getPrivate().getEncoded()));
  }

  /** The wallet's address: {@code 0x} and 40 lower-case hex digits. */
  public String address() {
    return wallet.getAddress();
  }

  /** The wallet's private key: {@code 0x} and 64 hex digits. */
  public String walletPrivateKey() {
    return Numeric.toHexStringWithPrefixZeroPadded(
        wallet.getEcKeyPair().getPrivateKey(), KEY_DIGITS);
  }

  /** The public halves, as a node knows them. */
  public TeeIdentity identity() {
    return new TeeIdentity(Wallet.parse(address()), TeePublicKey.parse(teePubkey()));
  }

  /** The P-384 public key: SubjectPublicKeyInfo in hex. */
  public String teePubkey() {
    return Hex.encode(teeKeys.getPublic().getEncoded());
  }

  /** The public halves. */
  @Override
  public String toString() {
    return address() + " " + teePubkey();
  }
}
