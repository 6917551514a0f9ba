package io.novakms.devnet;

import io.novakms.caller.CallerKeys;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.WalletKey;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeKeys;

/** The two key pairs of an app's instance. Safe for use by many threads. */
public final class AppKeys {
  private final CallerKeys keys;

  private AppKeys(WalletKey walletKey, P384KeyPair envelopeKeys, CryptoProviders crypto) {
    this.keys = new CallerKeys(new TeeKeys(walletKey, envelopeKeys), crypto);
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
        new P384(crypto).importPkcs8(Hex.decode(Capsules.privateKey(identity))),
        crypto);
  }

  /** Uses {@code keys}. */
  public static AppKeys of(TeeKeys keys) {
    return new AppKeys(keys.walletKey(), keys.envelopeKeys(), CryptoProviders.available());
  }

  /** The address that the registry has to know. */
  public Wallet wallet() {
    return keys.wallet();
  }

  /** The public key that the registry has to know. */
  public TeePublicKey publicKey() {
    return keys.publicKey();
  }

  /** Returns the same keys for a {@link io.novakms.caller.NodeCaller}. */
  public CallerKeys forCaller() {
    return keys;
  }

  /** The wallet. */
  @Override
  public String toString() {
    return wallet().toString();
  }
}
