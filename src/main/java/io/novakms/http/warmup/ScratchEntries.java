package io.novakms.http.warmup;

import io.novakms.auth.AttestedCallers;
import io.novakms.auth.ResponseSigner;
import io.novakms.budget.Ledgers;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.StoredValues;
import io.novakms.http.api.AppData;
import io.novakms.http.api.DirectRoutes;
import io.novakms.http.api.KeyGuard;
import io.novakms.http.api.KeyOperations;
import io.novakms.http.guard.Bindings;
import io.novakms.http.guard.CallerPolicies;
import io.novakms.http.guard.GuardParts;
import io.novakms.http.guard.RequestGuard;
import io.novakms.node.Gate;
import io.novakms.peer.PeerCache;
import io.novakms.quorum.CatchUp;
import io.novakms.registry.ChainFacts;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.read.FreshReads;
import io.novakms.sync.repair.Repair;
import io.novakms.wiring.ScratchParts;
import io.novakms.wiring.WarmUpGraph;
import io.novakms.wiring.World;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;

/** Builds the {@link ScratchEntry} of a warm-up beside the entry of the real node. */
@Dependent
public record ScratchEntries(
    KmsConfig config,
    World world,
    WarmUpGraph scratch,
    Gate gate,
    PeerCache peers,
    StoredValues values,
    AbsentReads absent,
    FreshReads fresh,
    Repair repair,
    ConditionalWrites claims,
    CatchUp catchUp,
    ChainFacts chainFacts,
    AttestedCallers attested,
    Ledgers ledgers) {

  /** Takes the parts of the real node. */
  @Inject
  public ScratchEntries {}

  ScratchEntry create() {
    VerifiedSecret secret = VerifiedSecret.throwawayForWarmUp(world.crypto());
    OwnCaller caller = new OwnCaller(world.crypto());
    ScratchParts parts = scratch.newParts(secret, caller::find);
    GuardParts guardParts =
        new GuardParts(
            parts.callers(),
            parts.envelopes(),
            new Bindings(parts.envelopes(), world.clock(), config),
            parts.channels(),
            new ResponseSigner(parts.tee()),
            parts.nonces(),
            parts.audit(),
            parts.metrics());
    CallerPolicies callers =
        CallerPolicies.forWarmUp(secret, parts.apps(), peers, parts.limits(), config);
    RequestGuard guard = new RequestGuard(gate, callers, guardParts);
    // Only misses, conditions and fresh reads reach the node's own parts. The caller causes none.
    AppData data =
        new AppData(
            parts.store(),
            values,
            parts.writes(),
            absent,
            fresh,
            repair,
            claims,
            catchUp,
            KeyGuard.NONE,
            config,
            world.ticker());
    KeyOperations keys =
        new KeyOperations(
            chainFacts, attested, ledgers, KeyGuard.NONE, parts.metrics(), world.clock());
    return new ScratchEntry(
        caller,
        parts.tee(),
        new DirectRoutes(
            guard, data, parts.nonces(), parts.channels(), parts.limits(), keys, parts.metrics()),
        parts.metrics());
  }
}
