package io.novakms.http.guard;

import io.novakms.auth.CallerKind;
import io.novakms.auth.KnownCallers;
import io.novakms.auth.RateLimits;
import io.novakms.config.KmsConfig;
import io.novakms.grant.Grant;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.http.guard.CallerPolicy.Lookup;
import io.novakms.keys.Grants;
import io.novakms.keys.apps.AppIds;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerSet;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppCaller;
import io.novakms.secret.VerifiedSecret;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The two kinds of callers that prove themselves, and how each is checked. */
@Dependent
public class CallerPolicies {
  private final CallerPolicy<AppCaller> apps;
  private final CallerPolicy<Peer> peers;

  /**
   * The policies of this node.
   *
   * @param apps knows which instances of apps may call
   * @param ids refuses an app that got another app's id
   * @param grants admits the holders of grants
   * @param peers knows the members of the cluster
   * @param limits how often the client of an app may call, and who is known
   * @param config how long bodies may be
   */
  @Inject
  public CallerPolicies(
      AppAuthorizer apps,
      AppIds ids,
      Grants grants,
      PeerCache peers,
      RateLimits limits,
      KmsConfig config) {
    this(
        Gate::enter,
        (secret, caller) -> admit(ids, secret, caller),
        Optional.of(grants),
        apps,
        peers,
        limits,
        config);
  }

  /**
   * As above, for the node's own requests: whom {@code apps} knows is admitted whatever the gate
   * says, and is served with {@code throwaway} in place of the master secret.
   */
  public static CallerPolicies forWarmUp(
      VerifiedSecret throwaway,
      AppAuthorizer apps,
      PeerCache peers,
      RateLimits limits,
      KmsConfig config) {
    return new CallerPolicies(
        gate -> GatePermit.forWarmUp(throwaway),
        (secret, caller) -> {},
        Optional.empty(),
        apps,
        peers,
        limits,
        config);
  }

  private CallerPolicies(
      Function<Gate, GatePermit> enterAsApp,
      BiConsumer<VerifiedSecret, AppCaller> admit,
      Optional<Grants> grants,
      AppAuthorizer apps,
      PeerCache peers,
      RateLimits limits,
      KmsConfig config) {
    boolean hasGrace = !config.chain().grace().isZero();
    BiFunction<GatePermit, Wallet, AppCaller> registered =
        hasGrace
            ? new GraceAuthorization(apps, config)::authorize
            : (permit, wallet) -> apps.authorize(wallet);
    BiFunction<GatePermit, Wallet, AppCaller> instance =
        (permit, wallet) -> {
          AppCaller caller = registered.apply(permit, wallet);
          admit.accept(permit.secret(), caller);
          return caller;
        };
    this.apps =
        new CallerPolicy<>(
            CallerKind.APP,
            enterAsApp,
            new CallerRates.OfApps(limits),
            noting(instanceOrHolder(instance, grants), limits.known()),
            AppCaller::key,
            BodyLimit.ofApps(config),
            CallerPolicies::enterShare,
            caller -> Optional.of(caller.appId()));
    this.peers =
        new CallerPolicy<>(
            CallerKind.PEER,
            hasGrace ? Gate::enterAsLastKnownPeer : Gate::enterAsPeer,
            CallerRates.unlimited(),
            noting((permit, proof, _) -> member(peers, permit, proof.wallet()), limits.known()),
            Peer::publicKey,
            BodyLimit.ofPeers(config),
            (peer, memory) -> memory.ofMember(peer.wallet()),
            peer -> Optional.empty());
  }

  /** Instances of apps. The registry says which app a wallet speaks for. */
  CallerPolicy<AppCaller> apps() {
    return apps;
  }

  /** The other nodes of the cluster. They may call at any rate. */
  CallerPolicy<Peer> peers() {
    return peers;
  }

  private static void admit(AppIds ids, VerifiedSecret secret, AppCaller caller) {
    caller.enrollment().ifPresent(enrollment -> ids.admit(secret, caller.appId(), enrollment));
  }

  /** {@code registered}, whose callers are known afterwards. */
  private static <C> Lookup<C> noting(Lookup<C> registered, KnownCallers known) {
    return (permit, proof, audit) -> {
      C caller = registered.find(permit, proof, audit);
      if (proof.grant().isPresent()) {
        known.addHolder(proof.wallet());
      } else {
        known.add(proof.wallet());
      }
      return caller;
    };
  }

  /** A proof that covers a grant never acts for the app of its own wallet. */
  private static Lookup<AppCaller> instanceOrHolder(
      BiFunction<GatePermit, Wallet, AppCaller> instance, Optional<Grants> grants) {
    return (permit, proof, audit) -> {
      if (proof.grant().isEmpty()) {
        return instance.apply(permit, proof.wallet());
      }
      VerifiedSecret secret = permit.secret();
      Grant grant = grants.orElseThrow().open(secret, proof.grant().get(), proof.wallet());
      audit.grant(grant);
      return grants.orElseThrow().admit(secret, grant, wallet -> instance.apply(permit, wallet));
    };
  }

  private static void enterShare(AppCaller caller, MemoryBudget.Reservation memory) {
    if (caller.grant().isPresent()) {
      memory.ofHolder(caller.appId(), caller.wallet());
    } else {
      memory.ofApp(caller.appId());
    }
  }

  /** In grace the last known members are recognized, for reads and reports of the outage. */
  private static Peer member(PeerCache peers, GatePermit permit, Wallet wallet) {
    if (permit.isInGrace()) {
      Optional<Peer> known = peers.current().peer(wallet).filter(peer -> peer.key().isPresent());
      if (known.isPresent()) {
        return known.get();
      }
      permit.requireChain("a node that it does not know as a member");
    }
    return peers.byWallet(wallet).orElseThrow(() -> notAMember(wallet, peers.current()));
  }

  private static KmsException notAMember(Wallet wallet, PeerSet members) {
    boolean known = members.rejected().containsKey(wallet);
    return new KmsException(
        known ? Kind.FORBIDDEN : Kind.UNAUTHORIZED,
        "the registry does not list " + wallet + " as a node of this KMS");
  }
}
