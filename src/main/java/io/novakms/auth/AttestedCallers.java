package io.novakms.auth;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.EnclaveKey;
import io.novakms.cache.Caches;
import io.novakms.crypto.Eip191;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.Optional;

/**
 * The instances of apps that have proven their image to this node within the last hour. A proof
 * needs no nonce, because only the enclave can use the key that it covers. Bounded, and safe for
 * use by many threads.
 */
public final class AttestedCallers {
  /** The error code of a request whose caller must prove its image first. */
  public static final String REQUIRED = "attestation_required";

  private static final int MAX_CALLERS = 16_384;
  private static final Duration REMEMBERED = Duration.ofHours(1);

  private final AttestationVerifier verifier;
  private final Eip191 signatures;
  private final Cache<Caller, Attestation> proven;

  /** The key is part of the identity, because the registry can pair a wallet with another one. */
  private record Caller(Wallet wallet, TeePublicKey key) {}

  /** Creates an empty memory, whose hour {@code ticker} measures. */
  public AttestedCallers(AttestationVerifier verifier, Eip191 signatures, Ticker ticker) {
    this.verifier = verifier;
    this.signatures = signatures;
    this.proven = Caches.expiring(MAX_CALLERS, REMEMBERED, ticker);
  }

  /**
   * Verifies and remembers that an enclave holds {@code wallet} and its registered {@code key}.
   *
   * @param signature the wallet's signature of {@link EnclaveKey#registered}
   * @throws KmsException FORBIDDEN with the code {@link #REQUIRED} if the proof is invalid
   */
  public void prove(Wallet wallet, TeePublicKey key, byte[] document, String signature) {
    if (!EnclaveKey.registered(key).isSignedBy(wallet, signature, signatures)) {
      throw invalid("the caller's wallet did not sign its registered teePubkey");
    }
    Attestation attestation;
    try {
      attestation = verifier.verify(document);
    } catch (AttestationException e) {
      throw invalid(e.getMessage());
    }
    if (!attestation.wallet().equals(Optional.of(wallet))) {
      throw invalid("the attestation document belongs to another wallet");
    }
    if (!attestation.publicKey().equals(Optional.of(key))) {
      throw invalid("the attestation document does not have the caller's registered teePubkey");
    }
    proven.put(new Caller(wallet, key), attestation);
  }

  /**
   * Returns what this caller has proven.
   *
   * @throws KmsException FORBIDDEN with the code {@link #REQUIRED} if it has proven nothing
   */
  public Attestation require(Wallet wallet, TeePublicKey key) {
    Attestation attestation = proven.getIfPresent(new Caller(wallet, key));
    if (attestation == null) {
      throw refusal(
          "missing: the key's policy admits only attested callers; repeat the request with"
              + " 'attestation'");
    }
    return attestation;
  }

  private static KmsException invalid(String why) {
    return refusal("invalid: " + why);
  }

  private static KmsException refusal(String message) {
    return new KmsException(Kind.FORBIDDEN, REQUIRED, message);
  }
}
