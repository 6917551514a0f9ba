package io.novakms.wiring;

import io.novakms.audit.AuditLog;
import io.novakms.crypto.SecretSealing;
import io.novakms.handover.Handovers;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.OriginRequest;
import io.novakms.message.RotationRefusal;
import io.novakms.message.RotationRequest;
import io.novakms.message.RotationResponse;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Probe;
import io.novakms.registry.Web3Chain;
import io.novakms.secret.SecretFetch;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.rotation.Candidates;
import io.novakms.secret.rotation.MemberPoll;
import io.novakms.secret.rotation.RotationMember;
import io.novakms.secret.rotation.RotationTicks;
import io.novakms.secret.rotation.Rotations;
import io.novakms.sync.MasterSecretHandler;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.tee.Tee;
import java.time.Duration;
import java.util.Map;

/** The parts of a node that hand over and rotate the master secret. */
final class RotationGraph {
  final SecretFetch fetch;
  final Candidates candidates;
  final RotationTicks ticks;
  final RotationMember member;
  final Rotations rotations;

  /** The handlers of peers' requests, by type. */
  final Map<String, SyncHandler> handlers;

  /** The parts of the node that rotation builds on; {@code tickNow} starts a tick. */
  record Parts(
      Tee tee,
      SecretSealing sealing,
      Handovers handovers,
      Custody custody,
      AuditLog audit,
      Web3Chain chain,
      PeerTransport transport,
      PeerHealthMonitor health,
      Runnable tickNow) {}

  RotationGraph(World world, Parts node, Duration requestTime) {
    this.fetch =
        new SecretFetch(
            node.transport(),
            node.sealing(),
            node.handovers(),
            world.scheduler(),
            world.ticker(),
            requestTime);
    this.candidates = new Candidates(node.tee().sealedSecrets(), node.audit(), world.clock());
    this.ticks =
        new RotationTicks(
            candidates, node.tee()::wallet, node.tickNow(), world.scheduler(), world.ticker());
    this.member = new RotationMember(candidates, ticks, fetch, node.custody()::custodiansDigest);
    MemberPoll poll =
        new MemberPoll(
            member,
            node.transport(),
            node.handovers()::excludes,
            world.scheduler(),
            world.ticker(),
            requestTime);
    this.rotations =
        new Rotations(
            candidates,
            ticks,
            poll,
            node.custody(),
            node.handovers().origins(),
            node.tee(),
            node.chain()::whyUnpayable);
    this.handlers =
        Map.of(
            MasterSecretRequest.TYPE,
            new MasterSecretHandler(node.sealing(), node.handovers(), candidates::secretFor),
            OriginRequest.TYPE,
            request ->
                OriginRequest.response(node.handovers().origins().of(request.secret().secret())),
            RotationRequest.TYPE,
            request -> answer(node, request).toJson());
  }

  /** Tells a predecessor that checks the conditions that this node will not take its candidate. */
  private RotationResponse answer(Parts node, SyncRequest request) {
    RotationRequest step = RotationRequest.of(request.inner());
    RotationResponse response = member.answer(request.secret(), request.caller(), step);
    boolean isExcluded =
        node.health()
            .of(request.caller())
            .flatMap(Probe::status)
            .flatMap(status -> status.details().image())
            .filter(node.handovers()::excludes)
            .isPresent();
    return step.action() == RotationRequest.Action.STATUS && isExcluded
        ? response.refusing(RotationRefusal.HANDOVER_REFUSED)
        : response;
  }
}
