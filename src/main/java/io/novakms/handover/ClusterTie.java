package io.novakms.handover;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.Aes256Gcm;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.Sha256;
import io.novakms.model.TeePublicKey;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Ties a sealed master secret to a cluster, so that a node of another cluster does not accept it
 * even if the same certificate signed both images.
 *
 * <p>The registry's owner can open the envelopes of a handover by registering other keys, and could
 * remove an extra field. The tie is therefore the AES-GCM nonce of the sealed secret, which the tag
 * authenticates and older receivers ignore: a four-byte marker, and the first eight bytes of the
 * SHA-256 of the cluster's identity. Each key seals once, so a fixed nonce is safe. With the
 * exclusive marker the identity also enters the key, and older receivers can't open the secret.
 */
final class ClusterTie {
  /** "NKT1" in ASCII. */
  private static final int ADVISORY = 0x4e4b5431;

  /** "NKT2" in ASCII. */
  private static final int EXCLUSIVE = 0x4e4b5432;

  private static final byte[] NO_CONTEXT = {};

  private final KmsConfig.Chain chain;
  private final Supplier<BigInteger> chainId;

  /** Describes the cluster of {@code chain}. The chain's id is asked for only if it is needed. */
  ClusterTie(KmsConfig.Chain chain, Supplier<BigInteger> chainId) {
    this.chain = chain;
    this.chainId = chainId;
  }

  /** Seals {@code secret} for a node of this cluster. */
  SealedSecret seal(
      SecretSealing sealing, TeePublicKey receiver, MasterSecret secret, boolean isExclusive) {
    return sealing.seal(
        receiver,
        secret,
        nonce(isExclusive ? EXCLUSIVE : ADVISORY),
        isExclusive ? identity() : NO_CONTEXT);
  }

  /** Returns whether {@code sealed} is tied to another cluster than this one. */
  boolean isOfAnotherCluster(SealedSecret sealed) {
    int marker = markerOf(sealed);
    return (marker == ADVISORY || marker == EXCLUSIVE)
        && !Arrays.equals(sealed.nonce(), nonce(marker));
  }

  /** Opens a secret that is tied to this cluster or to none. */
  MasterSecret open(SecretSealing sealing, P384KeyPair keys, SealedSecret sealed) {
    return markerOf(sealed) == EXCLUSIVE
        ? sealing.open(keys, identity(), sealed)
        : sealing.open(keys, sealed);
  }

  private static int markerOf(SealedSecret sealed) {
    return ByteBuffer.wrap(sealed.nonce()).getInt();
  }

  private byte[] nonce(int marker) {
    ByteBuffer nonce = ByteBuffer.allocate(Aes256Gcm.NONCE_BYTES).putInt(marker);
    return nonce.put(Sha256.of(identity()), 0, nonce.remaining()).array();
  }

  /** Returns the text that names this cluster, in ASCII. */
  byte[] identity() {
    return String.join(
            ":",
            "NovaKMS:Cluster",
            chainId.get().toString(),
            chain.appRegistry().address(),
            chain.kmsRegistry().address(),
            chain.kmsAppId().toString())
        .getBytes(StandardCharsets.US_ASCII);
  }
}
