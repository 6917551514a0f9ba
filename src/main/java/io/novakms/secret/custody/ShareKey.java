package io.novakms.secret.custody;

import io.novakms.attestation.EnclaveKey;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.HybridKeyPair;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.SecretShare;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.tee.Tee;

/**
 * The hybrid key with which this process receives shares. It is created at its first use, and never
 * stored. Safe for use by many threads.
 */
public final class ShareKey {
  /** The error code for a share that was sealed for another key. */
  public static final String CHANGED = "share_key_changed";

  private final Tee tee;
  private final SecretSealing sealing;
  private HybridKeyPair keys;

  // Signed once, so that unauthenticated callers can't keep the TEE busy.
  private volatile ShareReceiver signed;

  /** Creates a key that the wallet of {@code tee} signs. */
  public ShareKey(Tee tee, CryptoProviders crypto) {
    this.tee = tee;
    this.sealing = new SecretSealing(crypto);
  }

  /**
   * Returns the public key with its signature.
   *
   * @throws io.novakms.tee.TeeException if the TEE can't be reached
   */
  public ShareReceiver receiver() {
    if (signed == null) {
      HybridPublicKey key = keys().publicKey();
      String signature = tee.sign(EnclaveKey.ofShares(tee.publicKey(), key).text());
      signed = new ShareReceiver(tee.wallet(), key, signature);
    }
    return signed;
  }

  /**
   * Opens a share, which the caller destroys.
   *
   * @throws KmsException BAD_REQUEST with {@link #CHANGED} if it was sealed for anything else
   */
  SecretShare open(HybridBox box, CustodyFile file, int index, Purpose purpose) {
    try {
      return sealing.open(
          keys(), ShareReceiver.info(tee.wallet(), file, index, purpose), index, box);
    } catch (DecryptionException e) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          CHANGED,
          "the share was not sealed for this node's current key. The node has probably restarted:"
              + " give the share again");
    }
  }

  /** Overwrites the private key. A later use creates a new one. */
  synchronized void destroy() {
    if (keys != null) {
      keys.destroy();
      keys = null;
      signed = null;
    }
  }

  private synchronized HybridKeyPair keys() {
    if (keys == null) {
      keys = sealing.hybridKeys();
    }
    return keys;
  }
}
