package io.novakms.handover;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.attestation.EnclaveKey;
import io.novakms.cache.Caches;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.HybridKeyPair;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.Sha256;
import io.novakms.diagnostics.LogContext;
import io.novakms.handover.Handovers.Terms;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.Tee;
import java.lang.System.Logger.Level;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Both sides of the hybrid form of a handover, and the rule for the form of native nodes, which
 * rests on P-384 alone (protocol, section 21). Safe for use by many threads.
 */
public final class HybridHandovers {
  /** The error code of a node that refuses the former form. */
  public static final String REQUIRED = "post_quantum_required";

  private static final System.Logger LOG = LogContext.logger("io.novakms.handover");
  private static final int MAX_PEERS = 10_000;
  private static final String INFO = "NovaKMS:Handover:1:";

  private final boolean isRequired;
  private final Tee tee;
  private final Eip191 signatures;
  private final KmsConfig.Chain chain;
  private final Supplier<BigInteger> chainId;

  /** A refused peer asks again at each tick, but is named in the log only once. */
  private final Cache<Wallet, Boolean> refused = Caches.bounded(MAX_PEERS);

  HybridHandovers(KmsConfig config, Tee tee, Eip191 signatures, Supplier<BigInteger> chainId) {
    this.isRequired = config.secret().requiresHybrid();
    this.tee = tee;
    this.signatures = signatures;
    this.chain = config.chain();
    this.chainId = chainId;
  }

  /** Returns whether this node has {@code KMS_POST_QUANTUM=require}. */
  public boolean isRequired() {
    return isRequired;
  }

  /**
   * Signs {@code key} for the request that has this {@code x-kms-signature} and P-384 key.
   *
   * @throws io.novakms.tee.TeeException if the TEE fails. The request must then not be sent
   */
  public HybridOffer offer(String proof, TeePublicKey ecdhKey, HybridPublicKey key) {
    return new HybridOffer(key, tee.sign(EnclaveKey.ofHybridHandover(proof, ecdhKey, key).text()));
  }

  /**
   * Checks the hybrid key of a request, or that the request may go without one.
   *
   * @throws KmsException FORBIDDEN if the caller did not sign the key for this request, or if it
   *     sent none and this node requires one
   */
  public void admit(Terms request, Optional<HybridOffer> offer) {
    if (offer.isPresent()) {
      EnclaveKey statement =
          EnclaveKey.ofHybridHandover(request.signature(), request.key(), offer.get().key());
      if (!statement.isSignedBy(request.wallet(), offer.get().signature(), signatures)) {
        throw KmsException.forbidden(
            "'hybrid_signature' is not the caller's signature for this request");
      }
    } else if (isRequired) {
      String message =
          "the peer "
              + request.wallet()
              + " asked for the master secret without a hybrid key, which"
              + " KMS_POST_QUANTUM=require forbids. "
              + HandoverAdvice.BESIDE_LEGACY_NODES;
      if (refused.asMap().putIfAbsent(request.wallet(), true) == null) {
        LOG.log(Level.WARNING, message);
      }
      throw new KmsException(Kind.FORBIDDEN, REQUIRED, message);
    }
  }

  /** Logs that the secret has travelled in the former form, after which a rotation is needed. */
  public void logFormerForm(Wallet peer) {
    LOG.log(
        isRequired ? Level.WARNING : Level.INFO,
        "a handover of the master secret with {0} was protected by P-384 alone: see"
            + " docs/guide/post-quantum.md",
        peer);
  }

  /** Returns the value of a response's {@code cluster}, which ties the secret to this cluster. */
  public String cluster() {
    return Sha256.hexOf(identity().getBytes(StandardCharsets.US_ASCII));
  }

  /** Seals {@code secret}. If {@code isTied}, only a node of this cluster can open it. */
  public HybridBox seal(
      SecretSealing sealing, HybridPublicKey key, MasterSecret secret, boolean isTied) {
    return sealing.seal(key, info(isTied), secret);
  }

  /**
   * Opens a secret that a peer sealed for {@code keys}.
   *
   * @param cluster the response's field of that name
   * @return empty if the peer tied it to another cluster
   * @throws KmsException UNAVAILABLE if it is tied, and the chain's id is unknown
   */
  public Optional<MasterSecret> open(
      SecretSealing sealing, HybridKeyPair keys, HybridBox box, Optional<String> cluster) {
    return cluster.isPresent() && !cluster.get().equals(cluster())
        ? Optional.empty()
        : Optional.of(sealing.open(keys, info(cluster.isPresent()), box));
  }

  private byte[] info(boolean isTied) {
    return (INFO + (isTied ? identity() : "none")).getBytes(StandardCharsets.US_ASCII);
  }

  private String identity() {
    String registries = chain.appRegistry().address() + ":" + chain.kmsRegistry().address();
    return "NovaKMS:Cluster:" + chainId.get() + ":" + registries + ":" + chain.kmsAppId();
  }
}
