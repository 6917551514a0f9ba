package io.novakms.http.guard;

import io.novakms.auth.CallerKind;
import io.novakms.auth.Proof;
import io.novakms.auth.RateLimits;
import io.novakms.config.KmsConfig;
import io.novakms.grant.Grant;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.keys.Grants;
import io.novakms.keys.apps.AppIds;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerCache;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppCaller;
import io.novakms.secret.VerifiedSecret;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** What {@link RequestGuard} does differently for apps and for peers. Thread-safe. */
@Dependent
public class CallerPolicies {
  private final Function<Gate, GatePermit> enterAsApp;
  private final BiConsumer<VerifiedSecret, AppCaller> admit;
  private final Optional<Grants> grants;
  private final BiFunction<GatePermit, Wallet, AppCaller> registry;
  private final PeerCache peers;
  private final RateLimits limits;
  private final boolean hasGrace;
  private final BodyLimit ofApps;
  private final BodyLimit ofPeers;

  /**
   * A caller that has proven its wallet at an open gate, and that the registry knows.
   *
   * @param key the key that the registry has for the caller's envelopes
   * @param rates its rate limits; empty for a peer, which may call at any rate
   */
  record Known(GatePermit permit, Wallet wallet, TeePublicKey key, Optional<CallerRates> rates) {
    Optional<AppId> app() {
      return rates.map(own -> own.caller().appId());
    }

    /** Returns the app, whose instances share their limits, or else the member's wallet. */
    Object owner() {
      return rates.isPresent() ? rates.get().caller().appId() : wallet;
    }

    /**
     * Counts {@code memory} against the caller's share, and refuses a caller that has used it up.
     */
    void enterShare(MemoryBudget.Reservation memory) {
      if (rates.isEmpty()) {
        memory.ofMember(wallet);
      } else if (rates.get().caller().grant().isPresent()) {
        memory.ofHolder(rates.get().caller().appId(), wallet);
      } else {
        memory.ofApp(rates.get().caller().appId());
      }
    }
  }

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
    Function<Gate, GatePermit> enter = _ -> GatePermit.forWarmUp(throwaway);
    return new CallerPolicies(enter, (_, _) -> {}, Optional.empty(), apps, peers, limits, config);
  }

  private CallerPolicies(
      Function<Gate, GatePermit> enterAsApp,
      BiConsumer<VerifiedSecret, AppCaller> admit,
      Optional<Grants> grants,
      AppAuthorizer apps,
      PeerCache peers,
      RateLimits limits,
      KmsConfig config) {
    this.enterAsApp = enterAsApp;
    this.admit = admit;
    this.grants = grants;
    this.peers = peers;
    this.limits = limits;
    this.hasGrace = !config.chain().grace().isZero();
    this.registry =
        hasGrace
            ? new GraceAuthorization(apps, config.tick().lease())::authorize
            : (_, wallet) -> apps.authorize(wallet);
    this.ofApps = BodyLimit.ofApps(config);
    this.ofPeers = BodyLimit.ofPeers(config);
  }

  RateLimits limits() {
    return limits;
  }

  BodyLimit bodyLimit(CallerKind kind) {
    return kind == CallerKind.APP ? ofApps : ofPeers;
  }

  /** Enters {@code gate}, or throws UNAVAILABLE if it is closed to callers of this kind. */
  GatePermit enter(CallerKind kind, Gate gate) {
    if (kind == CallerKind.APP) {
      return enterAsApp.apply(gate);
    }
    return hasGrace ? gate.enterAsLastKnownPeer() : gate.enterAsPeer();
  }

  /**
   * Looks up the caller who made {@code proof}.
   *
   * @throws KmsException UNAUTHORIZED if the registry does not know its wallet, and FORBIDDEN if
   *     the wallet is not that of such a caller
   */
  Known lookUp(GatePermit permit, Proof proof, GuardSteps steps) {
    Wallet wallet = proof.wallet();
    if (proof.kind() == CallerKind.PEER) {
      Peer peer = member(permit, wallet);
      limits.known().add(wallet);
      return new Known(permit, wallet, peer.publicKey(), Optional.empty());
    }
    InboundRequest request = steps.request();
    try {
      AppCaller caller = instanceOrHolder(permit, proof, steps.audit());
      return new Known(
          permit, wallet, caller.key(), Optional.of(new CallerRates(limits, request, caller)));
    } catch (KmsException e) {
      if (e.kind() == Kind.UNAUTHORIZED || e.kind() == Kind.FORBIDDEN) {
        limits.checkUnregistered(request.client(), wallet);
      } else {
        limits.refundRequest(request.client());
      }
      throw e;
    }
  }

  /** A proof that covers a grant never acts for the app of its own wallet. */
  private AppCaller instanceOrHolder(GatePermit permit, Proof proof, RequestAudit audit) {
    if (proof.grant().isEmpty()) {
      AppCaller caller = instance(permit, proof.wallet());
      limits.known().add(proof.wallet());
      return caller;
    }
    VerifiedSecret secret = permit.secret();
    Grant grant = grants.orElseThrow().open(secret, proof.grant().get(), proof.wallet());
    audit.grant(grant);
    AppCaller holder =
        grants.orElseThrow().admit(secret, grant, wallet -> instance(permit, wallet));
    limits.known().addHolder(proof.wallet());
    return holder;
  }

  private AppCaller instance(GatePermit permit, Wallet wallet) {
    AppCaller caller = registry.apply(permit, wallet);
    admit.accept(permit.secret(), caller);
    return caller;
  }

  private static void admit(AppIds ids, VerifiedSecret secret, AppCaller caller) {
    caller.enrollment().ifPresent(enrollment -> ids.admit(secret, caller.appId(), enrollment));
  }

  /** In grace the last known members are recognized, for reads and reports of the outage. */
  private Peer member(GatePermit permit, Wallet wallet) {
    if (permit.isInGrace()) {
      Optional<Peer> known = peers.current().peer(wallet).filter(peer -> peer.key().isPresent());
      if (known.isPresent()) {
        return known.get();
      }
      permit.requireChain("a node that it does not know as a member");
    }
    return peers.byWallet(wallet).orElseThrow(() -> notAMember(wallet));
  }

  private KmsException notAMember(Wallet wallet) {
    return new KmsException(
        peers.current().rejected().containsKey(wallet) ? Kind.FORBIDDEN : Kind.UNAUTHORIZED,
        "the registry does not list " + wallet + " as a node of this KMS");
  }
}
