package io.novakms.handover;

import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.OriginRecord;
import io.novakms.attestation.OriginStatement;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.tee.Tee;
import java.lang.System.Logger.Level;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The origin records that this node has created or received. A node can't know which images a
 * verifier trusts, so it keeps the first valid record for each hash, and takes records only from
 * holders of the secret and from custodians. Thread-safe.
 */
public final class OriginRecords {
  private static final System.Logger LOG = LogContext.logger("io.novakms.handover");

  /** Room for every generation, for candidates, and for a few secrets that did not prevail. */
  static final int MAX_RECORDS = 256;

  private final Author author;
  private final AttestationVerifier verifier;
  private final Eip191 signatures;
  private final Map<SecretHash, OriginRecord> known = new ConcurrentHashMap<>();
  private final Set<Generated> unsigned = ConcurrentHashMap.newKeySet();

  /**
   * What this node needs to create a record.
   *
   * @param attest returns a verified document with the given nonce; empty if the TEE gives none
   */
  record Author(
      boolean isEnclave,
      Tee tee,
      Function<byte[], Optional<byte[]>> attest,
      Supplier<BigInteger> chainId,
      Wallet kmsRegistry) {}

  private record Generated(SecretHash hash, int generation, Optional<SecretHash> previous) {}

  OriginRecords(Author author, AttestationVerifier verifier, Eip191 signatures) {
    this.author = author;
    this.verifier = verifier;
    this.signatures = signatures;
  }

  /**
   * Creates the record of a secret whose newest generation this node has just drawn from its TEE.
   * <b>It must never be called for a secret from another source.</b> If the TEE or the chain fails,
   * {@link #signPending} creates the record later. Does nothing outside an enclave.
   */
  public void generatedHere(MasterSecret secret) {
    if (author.isEnclave()) {
      Optional<SecretHash> previous = secret.earlierHashes().reversed().stream().findFirst();
      unsigned.add(new Generated(secret.hash(), secret.generation(), previous));
      signPending();
    }
  }

  /** Returns whether this node has generated a secret whose record it could not create yet. */
  public boolean hasPending() {
    return !unsigned.isEmpty();
  }

  /** Creates the records that are pending. Waits for the TEE and the chain, and never fails. */
  public void signPending() {
    for (Generated fact : unsigned) {
      try {
        author.attest().apply(fact.hash().bytes()).ifPresent(document -> sign(fact, document));
      } catch (KmsException e) {
        LOG.log(
            Level.WARNING, "the origin record of {0} is delayed: {1}", fact.hash(), e.getMessage());
      }
    }
  }

  private void sign(Generated fact, byte[] document) {
    OriginStatement statement =
        new OriginStatement(
            author.chainId().get(),
            author.kmsRegistry(),
            fact.hash(),
            fact.generation(),
            fact.previous());
    String signature = author.tee().sign(statement.text());
    known.put(
        fact.hash(),
        new OriginRecord(statement, signature, Base64.getEncoder().encodeToString(document)));
    unsigned.remove(fact);
    LOG.log(
        Level.INFO,
        "signed the origin record of generation {0}, {1}",
        fact.generation(),
        fact.hash());
  }

  /** Keeps the valid ones of {@code records} that are about a generation of {@code secret}. */
  public void learn(MasterSecret secret, List<OriginRecord> records) {
    records.stream().filter(origin -> secret.continues(origin.hash())).forEach(this::learn);
  }

  /**
   * Keeps the valid ones of {@code records} that lead back from {@code newest} without a gap, for a
   * caller that does not have the secret. They may continue the records that are known.
   */
  public void learn(SecretHash newest, List<OriginRecord> records) {
    Set<SecretHash> wanted = new HashSet<>(Set.of(newest));
    from(newest).forEach(origin -> origin.statement().previous().ifPresent(wanted::add));
    for (OriginRecord origin : records) {
      if (wanted.remove(origin.hash())) {
        learn(origin);
        origin.statement().previous().ifPresent(wanted::add);
      }
    }
  }

  private void learn(OriginRecord origin) {
    if (known.containsKey(origin.hash()) || known.size() >= MAX_RECORDS) {
      return;
    }
    try {
      origin.verify(verifier, signatures);
      known.putIfAbsent(origin.hash(), origin);
    } catch (AttestationException e) {
      LOG.log(Level.WARNING, "ignored an origin record of {0}: {1}", origin.hash(), e.getMessage());
    }
  }

  /** Makes room, if there is none, by dropping the records that are not about {@code secret}. */
  public void makeRoomFor(MasterSecret secret) {
    if (known.size() >= MAX_RECORDS) {
      known.keySet().retainAll(secret.hashes());
    }
  }

  /** Returns the record of the secret with this hash. */
  public Optional<OriginRecord> find(SecretHash hash) {
    return Optional.ofNullable(known.get(hash));
  }

  /** Returns the known records of the generations of {@code secret}, the newest first. */
  public List<OriginRecord> of(MasterSecret secret) {
    return secret.hashes().reversed().stream().flatMap(hash -> find(hash).stream()).toList();
  }

  /** Returns the records that lead back from {@code newest} without a gap, the newest first. */
  public List<OriginRecord> from(SecretHash newest) {
    return Stream.iterate(
            find(newest),
            Optional::isPresent,
            last -> last.flatMap(origin -> origin.statement().previous()).flatMap(this::find))
        .limit(MasterSecret.MAX_GENERATION + 1)
        .flatMap(Optional::stream)
        .toList();
  }
}
