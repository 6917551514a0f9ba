package io.novakms.handover;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.EnclaveKey;
import io.novakms.audit.Actor;
import io.novakms.audit.AuditEvent;
import io.novakms.audit.AuditEvent.Outcome;
import io.novakms.audit.AuditLog;
import io.novakms.cache.Caches;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.Eip191;
import io.novakms.diagnostics.Counts;
import io.novakms.diagnostics.LogContext;
import io.novakms.handover.ImageRules.Decision;
import io.novakms.handover.ImageRules.Trust;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Measurement;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.tee.Tee;
import java.lang.System.Logger.Level;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Proves to other nodes what this one runs, and judges what they prove, wherever the master secret
 * goes from one node to another. Each judgement is counted and audited. Safe for use by many
 * threads.
 */
public final class Handovers {
  /** The name under {@code node.protocol} of nodes that prove and judge what is run. */
  public static final String EXTENSION = "attested_secret";

  /** The error code of a node that demands a proof and got none that it allows. */
  public static final String REQUIRED = "attestation_required";

  private static final System.Logger LOG = LogContext.logger("io.novakms.handover");
  private static final int MAX_PEERS = 10_000;

  /** How long a TEE that did not say what runs here is left alone. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  /**
   * What is counted.
   *
   * @param side whose proof was judged
   * @param verdict what came of it
   */
  public record Judged(HandoverRole side, Verdict verdict) {}

  /**
   * What a peer's document has to be bound to.
   *
   * @param side as which the peer made it
   * @param wallet the wallet that the peer has proven to hold
   * @param signature {@code x-kms-signature} of the request, as sent
   * @param key the key that the peer made for the handover
   */
  public record Terms(HandoverRole side, Wallet wallet, String signature, TeePublicKey key) {}

  private final KmsConfig.PeerAttestation policy;
  private final KmsConfig.Custody custody;
  private final ImageRules rules;
  private final Eip191 signatures;
  private final boolean proves;
  private final AttestationVerifier verifier;
  private final OwnImage own;
  private final HybridHandovers hybrid;
  private final OriginRecords origins;
  private final AuditLog audit;
  private final Clock clock;
  // Null before the first time. Two threads may ask at once, which does no harm.
  private volatile Long askedAt;
  private final Counts<Judged> judged =
      new Counts<>(
          Stream.of(HandoverRole.values())
              .flatMap(
                  side -> Stream.of(Verdict.values()).map(verdict -> new Judged(side, verdict)))
              .toList());
  private final Cache<Wallet, ProvenImage> findings = Caches.bounded(MAX_PEERS);

  /**
   * Handovers of one node.
   *
   * @param config which images are allowed, and whether others are refused
   * @param tee proves what this node runs
   * @param verifier checks what others prove
   * @param signatures checks that a wallet signed its key
   * @param audit gets an event for each judgement
   * @param clock stamps findings
   * @param chainId supplies the chain's id, which is part of the cluster's identity
   */
  public Handovers(
      KmsConfig config,
      Tee tee,
      AttestationVerifier verifier,
      Eip191 signatures,
      AuditLog audit,
      Clock clock,
      Supplier<BigInteger> chainId) {
    this.hybrid = new HybridHandovers(config, tee, signatures, chainId);
    this.policy = config.secret().attestation();
    this.custody = config.secret().custody();
    this.rules = new ImageRules(policy);
    this.signatures = signatures;
    this.proves = config.inEnclave() || policy.required();
    this.verifier = verifier;
    this.own = new OwnImage(tee, verifier, policy);
    this.origins =
        new OriginRecords(
            new OriginRecords.Author(
                config.inEnclave(),
                tee,
                nonce -> own.document(nonce, tee.publicKey()),
                chainId,
                config.chain().kmsRegistry()),
            verifier,
            signatures);
    this.audit = audit;
    this.clock = clock;
  }

  /** Whether this node can have anything to prove or to judge: outside an enclave it may not. */
  public boolean isOn() {
    return proves || !policy.images().isEmpty() || policy.signer().isPresent();
  }

  /** Returns whether this node runs in an enclave, and so proves its image to peers. */
  public boolean provesImage() {
    return proves;
  }

  /** Returns the hybrid form of a handover. */
  public HybridHandovers hybrid() {
    return hybrid;
  }

  /** Returns the origin records, which travel with the secret. */
  public OriginRecords origins() {
    return origins;
  }

  /**
   * Returns whether {@code image} is a predecessor or refused, and so can't take part in a
   * rotation.
   */
  public boolean excludes(Measurement image) {
    return rules.exclusion(image, Trust.HOLD).isPresent();
  }

  /** What operators see. */
  public HandoverSnapshot snapshot() {
    return new HandoverSnapshot(
        policy,
        new SecretAccess(policy, custody),
        own.known().map(Attestation::measurement),
        Optional.of(own.problem()).filter(problem -> !problem.isEmpty()),
        peer -> Optional.ofNullable(findings.getIfPresent(peer)));
  }

  /** How often each side's proof was judged how. */
  public Counts<Judged> judged() {
    return judged;
  }

  /**
   * Has the TEE say what runs here, on another thread, where that is not known. Returns at once; to
   * be called often: a TEE that fails is asked again after a minute.
   */
  public void learnSoon(Executor executor, Ticker ticker) {
    if (!proves || own.known().isPresent()) {
      return;
    }
    long now = ticker.nanos();
    Long last = askedAt;
    if (last == null || now - last > PAUSE.toNanos()) {
      askedAt = now;
      try {
        executor.execute(this::learnOwnImage);
      } catch (RejectedExecutionException e) {
        LOG.log(
            Level.DEBUG,
            "the server has no thread to request this node's attestation; a later tick"
                + " will try again");
      }
    }
  }

  /** Has the TEE say what runs here, where that is not known; takes as long as a call to it may. */
  public void learnOwnImage() {
    if (proves && own.known().isEmpty()) {
      own.learn();
    }
  }

  /**
   * The proof of what this node runs. Takes as long as a call to the TEE may.
   *
   * @param side as which this node proves it
   * @param signature {@code x-kms-signature} of the request, as sent
   * @param key the key that this node made for the handover
   * @return empty outside an enclave, and where the TEE fails, which the log says
   */
  public Optional<HandoverProof> prove(HandoverRole side, String signature, TeePublicKey key) {
    return own.proof(side.nonce(signature), key);
  }

  /**
   * Judges a peer that asks for a secret, or supplies the one that the chain names. Asks nobody.
   *
   * @param terms what its proof has to be bound to
   * @param proof empty if the peer sent none
   */
  public ProvenImage judge(Terms terms, Optional<HandoverProof> proof) {
    return judge(terms, proof, terms.side() == HandoverRole.ANSWER ? Trust.SUPPLY : Trust.HOLD);
  }

  /**
   * Judges a peer that supplies a rotation's candidate. That peer would know the new generation, so
   * it must be one to which this node would give the secret.
   */
  public ProvenImage judgeCoordinator(Terms terms, Optional<HandoverProof> proof) {
    return judge(terms, proof, Trust.HOLD);
  }

  private ProvenImage judge(Terms terms, Optional<HandoverProof> proof, Trust trust) {
    ProvenImage finding = proof.map(sent -> verify(terms, sent, trust)).orElseGet(this::missing);
    findings.put(terms.wallet(), finding);
    judged.add(new Judged(terms.side(), finding.verdict()));
    audit.write(
        new AuditEvent(
            "attestation." + terms.side().word(),
            Actor.peer(terms.wallet()),
            Optional.empty(),
            refuses(finding) ? Outcome.REFUSED : Outcome.OK,
            Optional.of(finding.text()),
            Optional.empty()));
    return finding;
  }

  /**
   * The refusal of a request with {@code finding}.
   *
   * @return empty where the peer may have the secret
   */
  public Optional<KmsException> refusal(ProvenImage finding) {
    if (!refuses(finding)) {
      return Optional.empty();
    }
    return Optional.of(
        finding.verdict() == Verdict.UNKNOWN
            ? KmsException.unavailable(finding.detail())
            : new KmsException(Kind.FORBIDDEN, REQUIRED, finding.text()));
  }

  /** Whether the secret neither goes to a peer with this finding nor is taken from it. */
  public boolean refuses(ProvenImage finding) {
    return policy.required() && finding.verdict() != Verdict.ALLOWED;
  }

  /**
   * Returns whether the secret for a peer that proved {@code image} is tied to this cluster. It is
   * if only {@code KMS_PEER_SIGNER} admits the image, which may have been built for another one.
   */
  public boolean ties(Optional<Measurement> image) {
    return policy.required()
        && !image.equals(own.known().map(Attestation::measurement))
        && image.filter(policy.images()::contains).isEmpty();
  }

  private ProvenImage missing() {
    return finding(Verdict.MISSING, "it sent no attestation", Optional.empty());
  }

  private ProvenImage verify(Terms terms, HandoverProof proof, Trust trust) {
    Attestation proven;
    try {
      proven = verifier.verify(Base64.getDecoder().decode(proof.document()));
    } catch (IllegalArgumentException e) {
      return invalid("its attestation is not Base64");
    } catch (AttestationException e) {
      return invalid(e.getMessage());
    }
    byte[] nonce = terms.side().nonce(terms.signature());
    if (proven.nonce().filter(reported -> Arrays.equals(reported, nonce)).isEmpty()) {
      return invalid("its attestation was made for another request");
    }
    if (!proven.publicKey().equals(Optional.of(terms.key()))) {
      return invalid("its attestation does not have the key of this " + terms.side().word());
    }
    if (!proven.wallet().equals(Optional.of(terms.wallet()))) {
      return invalid("its attestation belongs to another wallet");
    }
    Optional<String> signature = proof.keySignature();
    EnclaveKey statement = EnclaveKey.ofHandover(nonce, terms.key());
    if (signature.isPresent()
        && !statement.isSignedBy(terms.wallet(), signature.get(), signatures)) {
      return invalid("the signature of its key is not that of its wallet");
    }
    Decision decision =
        rules
            .exclusion(proven.measurement(), trust)
            .orElseGet(() -> decide(proven, signature.isPresent()));
    return finding(decision.verdict(), decision.detail(), Optional.of(proven.measurement()));
  }

  private Decision decide(Attestation proven, boolean isKeySigned) {
    Optional<Measurement> mine = own.known().map(Attestation::measurement);
    return proves && mine.isEmpty() && !rules.isNamed(proven)
        ? new Decision(Verdict.UNKNOWN, "this node's TEE has not attested its own image")
        : rules.decide(proven, isKeySigned, mine);
  }

  private ProvenImage invalid(String why) {
    return finding(Verdict.INVALID, why, Optional.empty());
  }

  private ProvenImage finding(Verdict verdict, String why, Optional<Measurement> image) {
    return new ProvenImage(verdict, why, image, clock.instant());
  }
}
