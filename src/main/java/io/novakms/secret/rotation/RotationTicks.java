package io.novakms.secret.rotation;

import io.novakms.crypto.MasterSecret;
import io.novakms.message.CandidateState;
import io.novakms.model.KmsException;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.secret.PendingRotation;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Follows a rotation from tick to tick: offers the candidate when the hash is reset, cancels it
 * when a recipient is removed, and makes ticks more frequent so that gates are closed only briefly.
 * Thread-safe.
 */
public final class RotationTicks implements PendingRotation {
  /** The pause between ticks while the owner may reset the hash at any moment. */
  static final Duration WHILE_PREPARED = Duration.ofSeconds(2);

  /** How long ticks follow each other without a pause once the new generation has been verified. */
  static final Duration AFTER_COMMIT = Duration.ofSeconds(10);

  /** How long a prepared node waits for the recipients' records before it offers the old hash. */
  static final Duration FOR_RECORDS = Duration.ofSeconds(30);

  private static final Duration FOR_A_TICK = Duration.ofSeconds(20);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Candidates candidates;
  private final Supplier<Wallet> self;
  private final Runnable tickNow;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final AtomicReference<CompletableFuture<ChainView>> next =
      new AtomicReference<>(new CompletableFuture<>());
  private volatile ChainView latest;
  private volatile VerifiedSecret verified;
  private volatile long hurriesUntil;
  private volatile Long unsureSince;

  /** Creates the tracker; {@code tickNow} starts a tick unless one is running. */
  public RotationTicks(
      Candidates candidates,
      Supplier<Wallet> self,
      Runnable tickNow,
      Scheduler scheduler,
      Ticker ticker) {
    this.candidates = candidates;
    this.self = self;
    this.tickNow = tickNow;
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.hurriesUntil = ticker.nanos();
  }

  @Override
  public Optional<SecretHash> offerInsteadOf(SecretHash own, ChainSnapshot chain) {
    candidates.synchronize();
    Optional<Candidate> prepared =
        candidates
            .active()
            .filter(one -> one.base().equals(own))
            .map(KeptCandidate::facts)
            .filter(facts -> facts.state() == CandidateState.PREPARED)
            .filter(facts -> facts.recipients().stream().allMatch(one -> mayBeMember(one, chain)));
    if (prepared.isEmpty()) {
      return Optional.of(own);
    }
    if (prepared.get().recipients().stream().allMatch(one -> isKnown(one, chain))) {
      unsureSince = null;
      return Optional.of(prepared.get().hash());
    }
    // The old hash is harmless, but the rotation would have to be committed again.
    long now = ticker.nanos();
    long since = Objects.requireNonNullElse(unsureSince, now);
    unsureSince = since;
    return now - since < FOR_RECORDS.toNanos() ? Optional.empty() : Optional.of(own);
  }

  private static boolean mayBeMember(Wallet wallet, ChainSnapshot chain) {
    return chain.member(wallet).map(Member::isEligible).orElse(chain.unknown().containsKey(wallet));
  }

  /** A record that was carried over from an earlier block does not count. */
  private static boolean isKnown(Wallet wallet, ChainSnapshot chain) {
    return chain.member(wallet).isPresent() && chain.age(wallet).isZero();
  }

  @Override
  public Optional<MasterSecret> find(SecretHash onChain) {
    candidates.synchronize();
    return candidates.find(onChain).map(KeptCandidate::secret);
  }

  @Override
  public void checked(ChainSnapshot chain, PeerSet peers, SecretCheck check, boolean isKept) {
    candidates.synchronize();
    ChainView view = new ChainView(self.get(), chain, peers, check);
    if (check instanceof SecretCheck.Verified now) {
      unsureSince = null;
      noteGeneration(now.secret());
      candidates.settle(now.secret().secret(), isKept);
    }
    candidates.active().ifPresent(active -> cancelIfVoid(active, view));
    latest = view;
    next.getAndSet(new CompletableFuture<>()).complete(view);
  }

  private void noteGeneration(VerifiedSecret now) {
    VerifiedSecret before = verified;
    verified = now;
    boolean isNew =
        before == null
            ? candidates.find(now.hash()).isPresent()
            : now.secret().earlierHashes().contains(before.hash());
    if (isNew) {
      hurriesUntil = ticker.nanos() + AFTER_COMMIT.toNanos();
      candidates.record("committed", now.generation(), now.hash(), self.get(), "");
    }
  }

  private void cancelIfVoid(KeptCandidate active, ChainView view) {
    Optional<SecretHash> hash = Optional.of(active.facts().hash());
    if (hash.equals(view.chain().masterSecretHash())) {
      return;
    }
    List<Wallet> members = view.members();
    Optional<String> why =
        active.facts().recipients().stream()
            .filter(recipient -> !members.contains(recipient))
            .findFirst()
            .map(removed -> "recipient " + removed + " is no longer a member");
    if (view.check() instanceof SecretCheck.Verified now
        && !now.secret().hash().equals(active.base())) {
      why = Optional.of("the cluster has another master secret");
    }
    why.ifPresent(text -> candidates.cancel(hash, view.self(), text));
  }

  /** Returns the longest pause before the next tick; empty if the usual interval will do. */
  public Optional<Duration> maxPause() {
    if (hurriesUntil - ticker.nanos() > 0) {
      return Optional.of(Duration.ZERO);
    }
    ChainView view = latest;
    boolean isChanging = view != null && view.isHashChanging();
    return candidates
        .active()
        .filter(one -> isChanging || one.facts().state() == CandidateState.PREPARED)
        .map(one -> isChanging ? Duration.ZERO : WHILE_PREPARED);
  }

  /** Returns this node's status, from memory. */
  public RotationStatus status() {
    Optional<VerifiedSecret> known = Optional.ofNullable(verified);
    Optional<SecretHash> hash = known.map(VerifiedSecret::hash);
    return new RotationStatus(
        known.map(secret -> OptionalInt.of(secret.generation())).orElse(OptionalInt.empty()),
        hash,
        candidates
            .latest()
            .map(KeptCandidate::facts)
            .filter(facts -> !hash.equals(Optional.of(facts.hash()))));
  }

  /** Starts a tick soon, after which {@link #maxPause} takes effect. */
  void tickSoon() {
    tickNow.run();
  }

  Optional<ChainView> latestView() {
    return Optional.ofNullable(latest);
  }

  /**
   * Starts a tick and waits for what it reads, so that a change that was just mined is seen.
   *
   * @throws KmsException UNAVAILABLE if no tick gets as far as checking the secret
   */
  ChainView freshView() {
    CompletableFuture<ChainView> view = next.get();
    long end = ticker.nanos() + FOR_A_TICK.toNanos();
    while (end - ticker.nanos() > 0) {
      // Repeated, because the running tick may have been past this step already.
      tickNow.run();
      try {
        if (scheduler.succeedsWithin(view, RETRY)) {
          return view.getNow(null);
        }
      } catch (InterruptedException e) {
        throw Rotations.interrupted();
      }
    }
    throw KmsException.unavailable(
        "this node could not confirm its membership on the chain: see its status, or ask another"
            + " node");
  }
}
