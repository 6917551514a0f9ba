package io.novakms.secret.rotation;

import io.novakms.audit.Actor;
import io.novakms.audit.AuditEvent;
import io.novakms.audit.AuditLog;
import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskStalledException;
import io.novakms.disk.NodeFiles;
import io.novakms.message.CandidateState;
import io.novakms.message.RotationRefusal;
import io.novakms.model.KmsException;
import io.novakms.model.Permits;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.TeeException;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The candidates that this node holds: at most one active one, and those of cancelled rotations.
 * They survive a restart if the TEE keeps secrets. Each change is audited. Thread-safe.
 *
 * <p>A node can't know whether another member has sent a transaction with a cancelled candidate's
 * hash. So it keeps the candidate until it serves a later generation, after which it would refuse
 * that hash anyway.
 */
public final class Candidates {
  /**
   * The oldest cancelled candidate is dropped beyond this number. If its hash lands nevertheless,
   * nodes stay closed until the owner resets the hash again, and nothing is lost.
   */
  static final int MAX_KEPT = 16;

  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  private final Optional<SealedSecrets> sealed;
  private final AuditLog audit;
  private final Clock clock;
  private volatile List<KeptCandidate> kept = List.of();
  private volatile boolean isLoaded;
  private volatile boolean isUnsaved;
  private volatile boolean isDestroyed;

  /**
   * Held by the thread that changes the candidates. That thread waits for the disk, so this is a
   * permit with a bounded wait instead of a lock.
   */
  private final Permits turn;

  private String reported = "";

  /** Creates the candidates of a node; {@code sealed} is empty if nothing survives a restart. */
  public Candidates(
      Optional<SealedSecrets> sealed, AuditLog audit, Clock clock, Scheduler scheduler) {
    this.turn = new Permits(1, scheduler);
    this.sealed = sealed;
    this.audit = audit;
    this.clock = clock;
  }

  /**
   * Returns the candidate for the handover to {@code recipient}.
   *
   * @throws KmsException FORBIDDEN unless it is active and meant for that member
   */
  public MasterSecret secretFor(Wallet recipient, SecretHash hash) {
    return active()
        .filter(one -> one.facts().hash().equals(hash))
        .filter(one -> one.facts().recipients().contains(recipient))
        .map(KeptCandidate::secret)
        .orElseThrow(
            () ->
                KmsException.forbidden(
                    "this node is not preparing a rotation with that candidate for the caller"));
  }

  /** Destroys all candidates, now and later: the node is stopping. */
  public void destroy() {
    isDestroyed = true;
    kept.forEach(one -> one.secret().destroy());
    kept = List.of();
  }

  /** Returns the active candidate, or else the one that was cancelled last. */
  Optional<KeptCandidate> latest() {
    return kept.reversed().stream().findFirst();
  }

  Optional<KeptCandidate> active() {
    return latest().filter(one -> one.facts().isActive());
  }

  Optional<KeptCandidate> find(SecretHash hash) {
    return kept.stream().filter(one -> one.facts().hash().equals(hash)).findFirst();
  }

  /** Reads the stored candidates if that has not succeeded yet, and repeats a failed write. */
  void synchronize() {
    if (!isLoaded || isUnsaved) {
      inTurnIfFree(this::loadOrSave);
    }
  }

  private void loadOrSave() {
    try {
      if (!isLoaded && !isDestroyed) {
        kept =
            sealed.map(SealedSecrets::candidates).orElse(List.of()).stream()
                .map(KeptCandidate::of)
                .toList();
        isLoaded = true;
      }
    } catch (TeeException | IllegalArgumentException e) {
      report(e);
    }
    if (isUnsaved) {
      isUnsaved = !save(kept);
    }
  }

  /** Returns why the candidate with this hash could not become the active one. */
  Optional<RotationRefusal> obstacle(SecretHash hash) {
    if (find(hash).filter(one -> !one.facts().isActive()).isPresent()) {
      return Optional.of(RotationRefusal.CANCELLED);
    }
    return active()
        .filter(one -> !one.facts().hash().equals(hash))
        .map(other -> RotationRefusal.OTHER_CANDIDATE);
  }

  /** Makes {@code secret} the active candidate. Destroys it if it is refused or already held. */
  Optional<RotationRefusal> hold(MasterSecret secret, List<Wallet> recipients, Wallet from) {
    return inTurn(() -> holdInTurn(secret, recipients, from), secret::destroy);
  }

  private Optional<RotationRefusal> holdInTurn(
      MasterSecret secret, List<Wallet> recipients, Wallet from) {
    Optional<RotationRefusal> refusal = obstacle(secret.hash());
    if (refusal.isEmpty() && active().isEmpty()) {
      Candidate facts =
          new Candidate(
              secret.hash(), secret.generation(), CandidateState.HELD, recipients, clock.instant());
      refusal = add(new KeptCandidate(secret, facts));
      if (refusal.isEmpty()) {
        record("held", facts, from, "");
        return refusal;
      }
    }
    secret.destroy();
    return refusal;
  }

  private Optional<RotationRefusal> add(KeptCandidate candidate) {
    List<KeptCandidate> next = new ArrayList<>(kept);
    next.add(candidate);
    Optional<KeptCandidate> oldest =
        next.size() > MAX_KEPT ? Optional.of(next.remove(0)) : Optional.empty();
    if (!save(next)) {
      return Optional.of(RotationRefusal.NOT_STORED);
    }
    kept = List.copyOf(next);
    oldest.ifPresent(dropped -> dropped.secret().destroy());
    return Optional.empty();
  }

  /** Marks the active candidate as prepared, if it has this hash. */
  Optional<RotationRefusal> confirm(SecretHash hash, Wallet from) {
    return inTurn(() -> confirmInTurn(hash, from), () -> {});
  }

  private Optional<RotationRefusal> confirmInTurn(SecretHash hash, Wallet from) {
    Optional<RotationRefusal> refusal = obstacle(hash);
    if (refusal.isPresent() || active().isEmpty()) {
      return refusal.or(() -> Optional.of(RotationRefusal.UNKNOWN_CANDIDATE));
    }
    if (active().orElseThrow().facts().state() == CandidateState.HELD) {
      List<KeptCandidate> next = withLatestIn(CandidateState.PREPARED);
      if (!save(next)) {
        return Optional.of(RotationRefusal.NOT_STORED);
      }
      kept = next;
      record("prepared", active().orElseThrow().facts(), from, "");
    }
    return Optional.empty();
  }

  /**
   * Cancels the active candidate, unless {@code hash} names another one. It takes effect even if it
   * can't be stored; the refusal then says that a restart would undo it.
   */
  Optional<RotationRefusal> cancel(Optional<SecretHash> hash, Wallet by, String why) {
    return inTurn(() -> cancelInTurn(hash, by, why), () -> {});
  }

  private Optional<RotationRefusal> cancelInTurn(Optional<SecretHash> hash, Wallet by, String why) {
    Optional<Candidate> cancelled =
        active()
            .map(KeptCandidate::facts)
            .filter(facts -> hash.isEmpty() || hash.get().equals(facts.hash()));
    if (cancelled.isPresent()) {
      kept = withLatestIn(CandidateState.CANCELLED);
      isUnsaved = !save(kept);
      record("cancelled", cancelled.get(), by, ": " + why);
    }
    return isUnsaved || !isLoaded ? Optional.of(RotationRefusal.NOT_STORED) : Optional.empty();
  }

  /**
   * Drops the candidates that {@code verified} has made obsolete.
   *
   * @param isKept whether {@code verified} is stored in its own right; until then its entry stays
   */
  void settle(MasterSecret verified, boolean isKept) {
    inTurnIfFree(() -> settleInTurn(verified, isKept));
  }

  private void settleInTurn(MasterSecret verified, boolean isKept) {
    List<KeptCandidate> obsolete =
        kept.stream()
            .filter(one -> verified.earlierHashes().contains(one.base()))
            .filter(one -> isKept || !one.secret().equals(verified))
            .toList();
    if (obsolete.isEmpty()) {
      return;
    }
    kept = kept.stream().filter(one -> !obsolete.contains(one)).toList();
    isUnsaved = !save(kept);
    obsolete.stream()
        .map(KeptCandidate::secret)
        .filter(secret -> secret != verified)
        .forEach(MasterSecret::destroy);
  }

  /** Writes the audit event and the log line {@code rotation.EVENT}. */
  void record(String event, Candidate candidate, Wallet by, String more) {
    record(event, candidate.generation(), candidate.hash(), by, more);
  }

  void record(String event, int generation, SecretHash hash, Wallet by, String more) {
    String detail = "generation " + generation + ", hash " + hash + more;
    LOG.log(Level.INFO, "rotation {0}: {1}", event, detail);
    audit.write(AuditEvent.done("rotation." + event, Actor.peer(by), detail));
  }

  private Optional<RotationRefusal> inTurn(
      Supplier<Optional<RotationRefusal>> change, Runnable ifRefused) {
    if (!turn.tryAcquire(NodeFiles.TIME_LIMIT)) {
      ifRefused.run();
      return Optional.of(RotationRefusal.NOT_STORED);
    }
    try {
      return change.get();
    } finally {
      endTurn();
    }
  }

  /** Skips a duty that the next tick repeats, so that no tick waits for another thread's write. */
  private void inTurnIfFree(Runnable duty) {
    if (turn.tryAcquire(Duration.ZERO)) {
      try {
        duty.run();
      } finally {
        endTurn();
      }
    }
  }

  private void endTurn() {
    if (isDestroyed) {
      destroy();
    }
    turn.release();
  }

  private List<KeptCandidate> withLatestIn(CandidateState state) {
    List<KeptCandidate> next = new ArrayList<>(kept);
    next.add(next.remove(next.size() - 1).in(state, clock.instant()));
    return List.copyOf(next);
  }

  private boolean save(List<KeptCandidate> all) {
    // A file that could not be read may have candidates, and must not be overwritten.
    if (!isLoaded || isDestroyed) {
      return false;
    }
    try {
      sealed.ifPresent(
          file -> file.keepCandidates(all.stream().map(KeptCandidate::sealed).toList()));
      return true;
    } catch (TeeException e) {
      report(e);
      return false;
    } catch (DiskStalledException e) {
      // The write may still complete, and must then be replaced by what this node really holds.
      isUnsaved = true;
      report(e);
      return false;
    }
  }

  private void report(RuntimeException failure) {
    if (!reported.equals(failure.getMessage())) {
      reported = failure.getMessage();
      LOG.log(Level.WARNING, "this node can''t take part in a rotation: {0}", reported);
    }
  }
}
