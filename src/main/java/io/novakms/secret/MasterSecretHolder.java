package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.CacheCounts;
import io.novakms.model.SecretHash;
import io.novakms.peer.Peer;
import io.novakms.secret.SecretStatus.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The one place where this node keeps its master secret, verified or not, and former ones. Safe for
 * use by many threads: the secret and its origin change together.
 *
 * <p>A secret whose hash the chain showed once is set aside where another one takes its place, and
 * is the current one again once the chain shows its hash again: no reading of the chain makes this
 * node forget a secret that served.
 *
 * <p>A secret that this node made is kept even where another node's came first. Its hash may have
 * been sent, and what was sent may still be mined after a reorganisation of the chain or a reset of
 * the hash; if no node had the secret then, the cluster would be locked out for good.
 */
public final class MasterSecretHolder {
  /** A process has one, or a few where the chain misbehaves; of more, a peer's goes first. */
  static final int MAX_SPARE = 16;

  private record Held(MasterSecret secret, SecretStatus status, VerifiedSecret verified) {}

  private static final SecretStatus NONE = new SecretStatus(Origin.UNINITIALIZED);
  private static final Held NOTHING = new Held(null, NONE, null);

  private volatile Held held = NOTHING;
  private final List<Held> spare = new ArrayList<>();
  // Earlier generations of a verified secret. Late requests may still use them.
  private final List<Held> superseded = new ArrayList<>();
  private boolean destroyed;
  private volatile boolean precedesHash;

  /** A holder with the secret that the operator gave. */
  public static MasterSecretHolder seeded(MasterSecret seed) {
    MasterSecretHolder holder = new MasterSecretHolder();
    holder.held = new Held(seed, new SecretStatus(Origin.SEEDED), null);
    return holder;
  }

  /** The public facts about the secret. */
  public SecretStatus status() {
    return held.status();
  }

  /**
   * The hits and misses of the cache of keys that are derived once for each app, since this secret
   * is held.
   */
  public CacheCounts extractions() {
    return secret().map(known -> known.keys().extractions()).orElse(CacheCounts.NONE);
  }

  /** The hits and misses of the cache of data keys, since this secret is held. */
  public CacheCounts dataKeys() {
    return secret().map(known -> known.keys().dataKeys()).orElse(CacheCounts.NONE);
  }

  /**
   * Returns the current secret if the chain has ever shown its hash. It may show another by now.
   */
  public Optional<VerifiedSecret> lastVerified() {
    return Optional.ofNullable(held.verified());
  }

  /** Records that the chain has no hash, and that this node knows of no secret that has served. */
  void sawNewCluster() {
    precedesHash = true;
  }

  /** Returns whether this process had {@code current} before anything could be stored under it. */
  public boolean isNew(VerifiedSecret current) {
    Origin origin = status().origin();
    return current.generation() == 0
        && (origin == Origin.GENERATED || origin == Origin.SEEDED && precedesHash);
  }

  /** The secret, whether or not the chain knows its hash. */
  Optional<MasterSecret> secret() {
    return Optional.ofNullable(held.secret());
  }

  /** Returns the current secret if it has been verified against {@code onChain} before. */
  Optional<VerifiedSecret> current(SecretHash onChain) {
    return Optional.ofNullable(held.verified()).filter(known -> known.hash().equals(onChain));
  }

  /** Returns the secret with the hash {@code onChain}, without making it the current one. */
  synchronized Optional<MasterSecret> find(SecretHash onChain) {
    return match(onChain).map(Held::secret);
  }

  private Optional<Held> match(SecretHash onChain) {
    return Stream.concat(Stream.of(held), spare.stream())
        .filter(h -> h.secret() != null && h.secret().hash().equals(onChain))
        .findFirst();
  }

  /**
   * The secret whose hash is {@code onChain}, where this node has it; it is the current secret from
   * now on.
   */
  synchronized Optional<VerifiedSecret> verify(SecretHash onChain) {
    Optional<Held> match = match(onChain);
    if (match.isEmpty()) {
      return Optional.empty();
    }
    Held right = match.get();
    if (right.verified() == null) {
      VerifiedSecret verified = new VerifiedSecret(right.secret(), onChain);
      right = new Held(right.secret(), right.status(), verified);
    }
    if (match.get() != held) {
      spare.remove(match.get());
      keepSpare(held);
    }
    held = right;
    List<SecretHash> earlier = right.secret().earlierHashes();
    List<Held> prefixes = spare.stream().filter(h -> earlier.contains(h.secret().hash())).toList();
    spare.removeAll(prefixes);
    superseded.addAll(prefixes);
    return Optional.of(right.verified());
  }

  /**
   * Takes a new secret, and returns its hash: one that was {@linkplain #withdraw put aside}, or
   * else the one that {@code make} makes.
   */
  SecretHash propose(Supplier<MasterSecret> make) {
    // The TEE is asked without the lock: it may be slow, and the status must not wait for it.
    Held next =
        takeWithdrawn()
            .orElseGet(() -> new Held(make.get(), new SecretStatus(Origin.GENERATED), null));
    SecretHash hash = next.secret().hash();
    replace(next);
    return hash;
  }

  /** Takes a secret from this node's disk. It becomes the current one only if there is none. */
  synchronized void loaded(MasterSecret secret) {
    Held next = new Held(secret, new SecretStatus(Origin.RECOVERED), null);
    if (destroyed || match(secret.hash()).isPresent()) {
      secret.destroy();
    } else if (held.secret() == null) {
      held = next;
    } else {
      spare.add(next);
    }
  }

  private synchronized Optional<Held> takeWithdrawn() {
    Optional<Held> aside = spare.stream().filter(MasterSecretHolder::isProposed).findFirst();
    aside.ifPresent(spare::remove);
    return aside;
  }

  private static boolean isProposed(Held held) {
    return held.verified() == null && held.status().origin() == Origin.GENERATED;
  }

  /** Takes the candidate of a rotation. It keeps the origin of the secret that it continues. */
  synchronized void rotated(MasterSecret candidate) {
    boolean continues = held.secret() != null && candidate.continues(held.secret().hash());
    replace(
        new Held(candidate, continues ? held.status() : new SecretStatus(Origin.RECOVERED), null));
  }

  /** Takes a secret that a peer gave. */
  void synced(MasterSecret secret, Peer from) {
    replace(new Held(secret, SecretStatus.syncedFrom(from), null));
  }

  /**
   * Takes a secret that custodians' shares made, or that outlived a restart, where its hash is
   * {@code onChain}.
   *
   * @return whether this node has the secret with that hash now; where not, nothing has changed,
   *     and {@code secret} is the caller's to destroy
   */
  public synchronized boolean recovered(MasterSecret secret, SecretHash onChain) {
    if (!secret.hash().equals(onChain)) {
      return false;
    }
    if (held.secret() != null && held.secret().hash().equals(onChain)) {
      // A peer gave it meanwhile.
      secret.destroy();
      return true;
    }
    replace(new Held(secret, new SecretStatus(Origin.RECOVERED), null));
    return !destroyed;
  }

  /**
   * Puts a secret aside that this node {@linkplain #propose proposed} and can't get onto the chain,
   * so that another node's can be adopted.
   */
  synchronized void withdraw() {
    if (isProposed(held)) {
      keepSpare(held);
      held = NOTHING;
    }
  }

  /** Forgets and destroys everything, now and later: the node is stopping. */
  public synchronized void destroy() {
    destroyed = true;
    Stream.concat(Stream.of(held), spare.stream()).forEach(MasterSecretHolder::destroy);
    superseded.forEach(MasterSecretHolder::destroy);
    spare.clear();
    superseded.clear();
    held = NOTHING;
  }

  private synchronized void replace(Held next) {
    if (destroyed) {
      destroy(next);
      return;
    }
    keepSpare(held);
    held = next;
  }

  private void keepSpare(Held old) {
    if (old.status().origin() == Origin.SYNCED && old.verified() == null) {
      // The chain never showed its hash, and the peer that gave it has it.
      destroy(old);
    } else if (old.secret() != null && hasSpareRoom()) {
      spare.add(old);
    }
  }

  /** One that is pushed out is not destroyed: it may serve requests that began before. */
  private boolean hasSpareRoom() {
    if (spare.size() < MAX_SPARE) {
      return true;
    }
    return spare.stream()
        .filter(one -> one.status().origin() == Origin.SYNCED)
        .findFirst()
        .map(spare::remove)
        .orElse(false);
  }

  private static void destroy(Held old) {
    if (old.secret() != null) {
      old.secret().destroy();
    }
  }
}
