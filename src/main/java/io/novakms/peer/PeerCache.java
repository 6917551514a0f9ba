package io.novakms.peer;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Instance;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.Member;
import io.novakms.registry.VersionStatus;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The members of the cluster, as last read from the chain. The tick replaces the membership as a
 * whole; others read it without waiting. A membership older than its time to live, by the ticker or
 * by the wall clock, authenticates no peer, so that a revoked one outlasts neither an unreachable
 * chain nor a time in which this machine was suspended.
 */
public final class PeerCache {
  private static final System.Logger LOG = LogContext.logger("io.novakms.peer");

  private final Supplier<Wallet> self;
  private final AppId kmsAppId;
  private final UrlPolicy policy;
  private final Ticker ticker;
  private final Clock clock;
  private final Duration ttl;

  private volatile Held held = new Held(PeerSet.NONE, Map.of(), 0);

  /** A membership, how old single records were by then, and when it was taken over. */
  private record Held(PeerSet peers, Map<Wallet, Duration> ages, long nanos) {}

  /**
   * An empty cache.
   *
   * @param self this node's wallet, which is never a peer; asked for at each refresh, since a TEE
   *     may not answer yet when the node is built
   * @param kmsAppId the app that a member must belong to
   * @param policy which URLs are acceptable
   * @param ticker measures the age of the membership
   * @param clock stamps it, and shows the time that the ticker missed
   * @param ttl how long a membership authenticates peers
   */
  public PeerCache(
      Supplier<Wallet> self,
      AppId kmsAppId,
      UrlPolicy policy,
      Ticker ticker,
      Clock clock,
      Duration ttl) {
    this.self = self;
    this.kmsAppId = kmsAppId;
    this.policy = policy;
    this.ticker = ticker;
    this.clock = clock;
    this.ttl = ttl;
  }

  /**
   * Replaces the membership by that of {@code snapshot}. Whoever the registry vouches for is a
   * member, whatever of its record can't be used ({@link Peer#fault()}): who votes must not depend
   * on a typing mistake. Who is listed, and not vouched for, is reported in {@link
   * PeerSet#rejected()}, and harms no other. One that is unknown, or was read longer ago than the
   * time to live, or whose address only this node must not connect to, is reported in {@link
   * PeerSet#unknown()}: with one setting missing, a node would take itself for the only member
   * otherwise. Of several records of one wallet the one registered last counts, as in the
   * registry's own look-up. Wallets that share a URL are all kept: each has to prove itself under
   * its own key, so registering its URL displaces no peer.
   */
  public PeerSet refresh(ChainSnapshot snapshot) {
    Map<Wallet, Member> latest = new TreeMap<>();
    for (Member member : snapshot.members()) {
      latest.merge(member.instance().wallet(), member, PeerCache::later);
    }
    Map<Wallet, Peer> peers = new TreeMap<>();
    Map<Wallet, String> unknown = new TreeMap<>(snapshot.unknown());
    Set<Wallet> notAllowed = new HashSet<>();
    Map<Wallet, String> rejected = new TreeMap<>(snapshot.contradicted());
    rejected.keySet().removeAll(latest.keySet());
    Member own = latest.remove(self.get());
    latest.forEach(
        (wallet, member) -> {
          if (snapshot.age(wallet).compareTo(ttl) > 0) {
            unknown.put(wallet, "its record could not be read for longer than a lease lasts");
            return;
          }
          Optional<String> objection = objection(member);
          if (objection.isPresent()) {
            rejected.put(wallet, objection.get());
            return;
          }
          try {
            peers.put(wallet, peer(member));
          } catch (UrlPolicy.PrivateHostException e) {
            unknown.put(wallet, e.getMessage());
            notAllowed.add(wallet);
          }
        });
    Optional<Member> self = Optional.ofNullable(own).filter(this::isOfThisApp);
    PeerSet fresh =
        new PeerSet(
            peers,
            unknown,
            notAllowed,
            rejected,
            self.flatMap(this::ownFault),
            self,
            Optional.of(snapshot.block()),
            Optional.of(clock.instant()));
    report("Not a peer", held.peers().rejected(), fresh.rejected());
    report("A member that cannot be contacted", held.peers().unusable(), fresh.unusable());
    held = new Held(fresh, snapshot.ages(), ticker.nanos());
    return fresh;
  }

  /** The membership as last refreshed, however old. */
  public PeerSet current() {
    return held.peers();
  }

  /**
   * The peer with this wallet, for authentication; constant time.
   *
   * @return empty where no peer has this wallet
   * @throws KmsException of kind UNAVAILABLE where the membership, or this wallet's record in it,
   *     is older than its time to live or was never read, so that a peer can't be told from a
   *     wallet that is not registered; of kind FORBIDDEN where it is a member without a key by
   *     which it could be known
   */
  public Optional<Peer> byWallet(Wallet wallet) {
    Held now = held;
    long age = age(now);
    if (now.peers().block().isEmpty() || age > ttl.toNanos()) {
      throw new KmsException(
          KmsException.Kind.UNAVAILABLE,
          "the membership on the chain was not read recently, so no peer can be "
              + "recognized; try again later");
    }
    Duration before = now.ages().getOrDefault(wallet, Duration.ZERO);
    if (now.peers().unknown().containsKey(wallet) || age + before.toNanos() > ttl.toNanos()) {
      throw new KmsException(
          KmsException.Kind.UNAVAILABLE,
          "this member's record on the chain could not be read recently; try again later");
    }
    Optional<Peer> peer = now.peers().peer(wallet);
    if (peer.filter(known -> known.key().isEmpty()).isPresent()) {
      throw new KmsException(KmsException.Kind.FORBIDDEN, peer.get().fault().orElseThrow());
    }
    return peer;
  }

  /**
   * How old {@code held} is by the clock that says more: the ticker stands still while the machine
   * is suspended, and whoever was removed meanwhile must not be let in before the next tick.
   */
  private long age(Held held) {
    Instant now = clock.instant();
    Duration byWall = Duration.between(held.peers().refreshedAt().orElse(now), now);
    return Math.max(ticker.nanos() - held.nanos(), byWall.toNanos());
  }

  private Peer peer(Member member) {
    Instance instance = member.instance();
    Optional<TeePublicKey> key = Optional.empty();
    Optional<URI> address = Optional.empty();
    List<String> faults = new ArrayList<>();
    try {
      key = Optional.of(TeePublicKey.parse(instance.teePublicKey()));
    } catch (IllegalArgumentException e) {
      faults.add("its teePubkey in the registry is " + e.getMessage());
    }
    try {
      address = Optional.of(policy.check(instance.url()));
    } catch (UrlPolicy.PrivateHostException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      faults.add(urlFault(e));
    }
    Optional<String> fault =
        faults.isEmpty() ? Optional.empty() : Optional.of(mend(String.join("; ", faults)));
    return new Peer(instance.wallet(), key, address, member, fault);
  }

  /** A private address is no fault of the record, and a wrong key closes this node by itself. */
  private Optional<String> ownFault(Member self) {
    try {
      policy.check(self.instance().url());
      return Optional.empty();
    } catch (UrlPolicy.PrivateHostException e) {
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(mend(urlFault(e)));
    }
  }

  private static String urlFault(IllegalArgumentException why) {
    return "its URL in the registry can't be used: " + why.getMessage();
  }

  private static String mend(String faults) {
    return faults + ". It counts as a member, and no node can reach it: correct its registration";
  }

  private Optional<String> objection(Member member) {
    if (!isOfThisApp(member)) {
      return Optional.of("it is not an instance of app " + kmsAppId);
    }
    return member.isEligible() ? Optional.empty() : Optional.of(whyNotEligible(member));
  }

  private boolean isOfThisApp(Member member) {
    return member.instance().appId().equals(kmsAppId);
  }

  private static String whyNotEligible(Member member) {
    if (member.instance().status() != InstanceStatus.ACTIVE) {
      return "its instance is " + member.instance().status();
    }
    if (member.versionStatus() == VersionStatus.REVOKED) {
      return "its version is REVOKED";
    }
    return "its attestation is not verified (zkVerified is false)";
  }

  private static Member later(Member one, Member other) {
    return one.instance().id().compareTo(other.instance().id()) >= 0 ? one : other;
  }

  private static void report(String what, Map<Wallet, String> before, Map<Wallet, String> now) {
    now.forEach(
        (wallet, reason) -> {
          if (!reason.equals(before.get(wallet))) {
            LOG.log(System.Logger.Level.WARNING, "{0}: {1}: {2}", what, wallet, reason);
          }
        });
  }
}
