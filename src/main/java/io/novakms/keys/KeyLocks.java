package io.novakms.keys;

import io.novakms.keys.Lock.Disabled;
import io.novakms.keys.Lock.Minimum;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.KeyRecordName;
import io.novakms.sync.lookup.UndecidedException;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Enforces, sets and lifts the locks of all apps. Safe for use by many threads. */
public final class KeyLocks {
  /** The code of the refusal of a disabled key. */
  public static final String KEY_DISABLED = "key_disabled";

  /** The code of the refusal of a key below the app's minimum generation. */
  public static final String GENERATION_RETIRED = "generation_retired";

  /** No quota covers locks, so an app's record stays small once all of them take this much. */
  private static final int SHARED_BYTES = 8 << 20;

  private static final int GUARANTEED_BYTES = 5 << 10;

  private static final String KIND = KeyRecordName.LOCKS_KIND;

  private final KeyRecords records;
  private final KeyMembers members;
  private final Clock clock;
  private final LockBranches branches;
  private final KeyRecords.View<AppLocks> view;

  /**
   * The result of a change.
   *
   * @param pending the members that have not confirmed that they follow {@code locks}
   */
  public record Changed(AppLocks locks, Set<Wallet> pending) {}

  /**
   * The locks that a request may lift.
   *
   * @param revision the revision that the caller saw. Later locks stay, so that an attempt that was
   *     delayed in a stalled node cannot lift a lock that was set since
   * @param others whether the locks of other wallets are included, and not only the caller's
   */
  public record Lifting(long revision, boolean others) {}

  /** Creates the locks that are stored in {@code records}. */
  public KeyLocks(KeyRecords records, KeyMembers members, Clock clock) {
    this.records = records;
    this.members = members;
    this.clock = clock;
    this.branches = new LockBranches(clock);
    this.view = records.view(AppLocks::decode);
  }

  /**
   * Refuses a key that a lock in this node's copy covers. It needs neither a majority nor the
   * chain. The messages name no key, because they also travel outside the envelope.
   *
   * @throws KmsException FORBIDDEN with the code {@value #KEY_DISABLED} or {@value
   *     #GENERATION_RETIRED}; UNAVAILABLE if the app's locks are unreadable
   */
  public void check(VerifiedSecret secret, KeyUse use) {
    AppLocks locks = local(secret, use.app());
    List<Disabled> disabling = locks.disabling(use.fullName());
    if (!disabling.isEmpty()) {
      Disabled lock = disabling.get(0);
      throw new KmsException(
          Kind.FORBIDDEN,
          KEY_DISABLED,
          ("this key was disabled by " + lock.by() + " at " + time(lock))
              + ": that wallet, the app's owner or an operator can lift the lock with 'nova-kms"
              + " key enable'");
    }
    requireMinimum(locks, use, "");
  }

  /**
   * Refuses the public half of a key below the app's minimum, for a caller that named no
   * generation. Only a thief of the old secret could spend what is sent to its address.
   *
   * @throws KmsException as {@link #check} does, but never for a disabled name
   */
  public void checkDefaultPublicKey(VerifiedSecret secret, KeyUse key) {
    requireMinimum(
        local(secret, key.app()), key, ". To get the retired public key, name its generation");
  }

  private static void requireMinimum(AppLocks locks, KeyUse use, String otherRemedy) {
    if (use.generation() < locks.minGeneration()) {
      Minimum lock = locks.minimum().orElseThrow();
      throw new KmsException(
          Kind.FORBIDDEN,
          GENERATION_RETIRED,
          ("generation " + use.generation() + " is below this app's minimum of ")
              + (lock.generation() + ", which " + lock.by() + " set at " + time(lock))
              + (": use generation " + lock.generation() + " or later, which has other keys and")
              + " addresses, or have the minimum lowered with 'nova-kms key min-generation'"
              + otherRemedy);
    }
  }

  /** Returns the locks that this node enforces. */
  public AppLocks local(VerifiedSecret secret, AppId app) {
    return view.get(secret, KeyRecordName.of(KIND, app)).orElse(AppLocks.NONE);
  }

  /** Returns the locks that a majority has decided, and fails as {@link KeyRecords#read} does. */
  public AppLocks read(VerifiedSecret secret, AppId app) {
    return AppLocks.decode(records.read(secret, KeyRecordName.of(KIND, app)));
  }

  /** Returns the apps that have a lock in this node's copy, or an unreadable record. */
  public List<AppId> lockedApps(VerifiedSecret secret) {
    return records.names(secret, KIND).stream()
        .map(KeyRecordName::app)
        .filter(app -> mayBeLocked(secret, app))
        .toList();
  }

  private boolean mayBeLocked(VerifiedSecret secret, AppId app) {
    try {
      return !local(secret, app).all().isEmpty();
    } catch (UndecidedException e) {
      return true;
    }
  }

  /** Disables {@code name}. A wallet's repetition keeps the time of its first lock. */
  public Changed disable(VerifiedSecret secret, AppId app, Manager manager, String name) {
    Wallet wallet = manager.wallet();
    Instant now = now();
    Predicate<Lock> own = ownedBy(wallet).and(disables(name));
    return set(
        secret,
        app,
        manager,
        locks -> {
          Instant at = locks.all().stream().filter(own).map(Lock::at).findAny().orElse(now);
          return locks.next(own, Optional.of(new Disabled(name, wallet, at, locks.revision() + 1)));
        });
  }

  /** Lifts the locks on exactly {@code name}. */
  public Changed enable(
      VerifiedSecret secret, AppId app, Manager manager, String name, Lifting lifting) {
    return lift(secret, app, manager, liftable(manager, lifting).and(disables(name)));
  }

  /**
   * Replaces this wallet's minimum, and lifts higher ones.
   *
   * @param generation 0 only lifts
   */
  public Changed setMinimum(
      VerifiedSecret secret, AppId app, Manager manager, int generation, Lifting lifting) {
    Predicate<Lock> isHigher = lock -> lock instanceof Minimum min && min.generation() > generation;
    Predicate<Lock> lifted = liftable(manager, lifting).and(isHigher);
    if (generation == 0) {
      return lift(secret, app, manager, lifted);
    }
    Instant now = now();
    Predicate<Lock> own = ownedBy(manager.wallet()).and(Minimum.class::isInstance);
    return set(
        secret,
        app,
        manager,
        locks ->
            locks.all().stream().anyMatch(own.and(isHigher).and(lifted.negate()))
                ? locks.next(lifted, Optional.empty())
                : locks.next(
                    lifted.or(own),
                    Optional.of(
                        new Minimum(generation, manager.wallet(), now, locks.revision() + 1))));
  }

  /**
   * Lifts all locks of {@code wallet}; if it is empty, those of all wallets but the manager's.
   *
   * @param revision as in {@link Lifting}
   */
  public Changed liftAll(
      VerifiedSecret secret, AppId app, Manager manager, Optional<Wallet> wallet, long revision) {
    Lifting lifting = new Lifting(revision, !wallet.equals(Optional.of(manager.wallet())));
    Predicate<Lock> whose =
        wallet.map(KeyLocks::ownedBy).orElse(ownedBy(manager.wallet()).negate());
    return lift(secret, app, manager, liftable(manager, lifting).and(whose));
  }

  /** Ends all grants so far that have {@code name}, which may be {@link Revocations#ALL}. */
  public Changed revoke(VerifiedSecret secret, AppId app, Manager manager, String name) {
    members.requireRevocations();
    Instant now = now();
    return change(
        secret,
        app,
        // A thief who has filled the record must not keep its grants alive.
        name.equals(Revocations.ALL) ? new Manager(manager.wallet(), true) : manager,
        locks -> locks.next(locks.revocations().with(name, manager.wallet(), now)));
  }

  private Changed lift(VerifiedSecret secret, AppId app, Manager manager, Predicate<Lock> lifted) {
    return change(secret, app, manager, locks -> locks.next(lifted, Optional.empty()));
  }

  /** Returns why this node refuses a new lock, however many members take part. */
  public Optional<Refusal> obstacle(VerifiedSecret secret) {
    Set<Wallet> lacking =
        records.isStarted(secret) ? members.unable() : members.possiblyUnable(members.notStating());
    // The first lock would cut off members that can't enforce it, which no app's admin may do.
    if (lacking.isEmpty() || !lockedApps(secret).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Refusal(
            KeyRecords.UPGRADE_PENDING,
            ("these members cannot enforce a lock: " + lacking)
                + ". Upgrade them to release 2.0.0 or later, start them, or remove them"));
  }

  private Changed set(
      VerifiedSecret secret, AppId app, Manager manager, UnaryOperator<AppLocks> change) {
    records.requireStarted(secret);
    Optional<Refusal> obstacle = obstacle(secret);
    if (obstacle.isPresent()) {
      throw new KmsException(
          Kind.CONFLICT, obstacle.get().code(), obstacle.get().why() + ". Nothing was changed");
    }
    return change(secret, app, manager, change);
  }

  private Changed change(
      VerifiedSecret secret, AppId app, Manager manager, UnaryOperator<AppLocks> change) {
    KeyRecordName name = KeyRecordName.of(KIND, app);
    int maxBytes = maxBytes(secret, manager);
    KeyRecords.Change update = present -> next(app, AppLocks.decode(present), maxBytes, change);
    AppLocks locks = AppLocks.decode(records.update(secret, name, update));
    // The members get this node's copy, which lacks the change if its disk is full.
    if (local(secret, app).revision() < locks.revision()) {
      throw new UndecidedException(
          "the change was decided, but this node has not stored it: repeat the request");
    }
    Set<Wallet> pending = new TreeSet<>(records.deliver(secret, name));
    if (locks.all().isEmpty()) {
      pending.removeAll(members.unable());
    }
    return new Changed(locks, pending);
  }

  /** A fifth of the room is kept for the owner and operators, whom a thief must not block. */
  private int maxBytes(VerifiedSecret secret, Manager manager) {
    int room =
        records.totalBytes(secret, KIND) < SHARED_BYTES ? KeyRecords.MAX_BYTES : GUARANTEED_BYTES;
    return manager.liftsAny() ? room : room / 5 * 4;
  }

  LockBranches branches() {
    return branches;
  }

  private Optional<byte[]> next(
      AppId app, AppLocks present, int maxBytes, UnaryOperator<AppLocks> change) {
    AppLocks next = change.apply(present);
    if (next.hasContentOf(present)) {
      return Optional.empty();
    }
    byte[] value = branches.assign(app, present, next).encode();
    boolean grows = next.toJson().toString().length() > present.toJson().toString().length();
    if (value.length > (grows ? maxBytes : KeyRecords.MAX_BYTES)) {
      throw new KmsException(
          Kind.STORAGE_FULL,
          ("the app's " + present.all().size() + " locks leave no room for another: lift some, or")
              + " disable a name that covers many keys. 'nova-kms grant revoke --all' has room of its own,"
              + " and frees that of other revocations. Nothing was changed");
    }
    return Optional.of(value);
  }

  private static Predicate<Lock> liftable(Manager manager, Lifting lifting) {
    if (lifting.others() && !manager.liftsAny()) {
      throw KmsException.forbidden(
          "only the app's owner or an operator can lift the locks of other wallets. Nothing was"
              + " changed");
    }
    Predicate<Lock> isSeen = lock -> lock.revision() <= lifting.revision();
    return lifting.others() ? isSeen : isSeen.and(ownedBy(manager.wallet()));
  }

  private static Predicate<Lock> ownedBy(Wallet wallet) {
    return lock -> lock.by().equals(wallet);
  }

  private static Predicate<Lock> disables(String name) {
    return lock -> lock instanceof Disabled disabled && disabled.name().equals(name);
  }

  /** Returns the time with the precision that is stored. */
  private Instant now() {
    return Instant.ofEpochMilli(clock.millis());
  }

  private static Instant time(Lock lock) {
    return lock.at().truncatedTo(ChronoUnit.SECONDS);
  }
}
