package io.novakms.wiring;

import io.novakms.message.DeltaRequest;
import io.novakms.message.LookupRequest;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.OutageReport;
import io.novakms.peer.HolderStatement;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.MemberAdmission;
import io.novakms.sync.SyncHandler;
import io.novakms.usage.UsePoll;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The handlers of all requests to {@code /sync}, each behind the steps that its request passes
 * after {@code SyncService} has checked the HMAC.
 */
@NodeScoped
final class SyncHandlers {
  final Map<String, SyncHandler> byType;

  /**
   * One step on a request's way to its handler.
   *
   * @param appliesTo selects the types of requests that pass it
   * @param around returns a handler that takes this step, and calls the given one for the rest
   */
  private record Step(Predicate<String> appliesTo, UnaryOperator<SyncHandler> around) {}

  @Inject
  SyncHandlers(
      LocalGraph node,
      PeerGraph peers,
      RecordHandlers records,
      QuorumGraph quorum,
      RotationGraph rotation,
      GraceGraph grace,
      UsageGraph usage,
      KeyGraph keys,
      BackupGraph backups) {
    Function<VerifiedSecret, HolderStatement.State> state =
        secret ->
            new HolderStatement.State(
                node.files.hasDirectory(), peers.catchUp.caughtUpView(secret.hash()).isPresent());
    // Only the request for the secret comes without an HMAC, so it proves nothing.
    Predicate<String> hasHmac = type -> !type.equals(MasterSecretRequest.TYPE);
    Predicate<String> isAboutRecords = records.byType::containsKey;

    // A request passes the steps in this order, and its response in the opposite one.
    List<Step> steps =
        List.of(
            // A member whose release is in doubt is asked for it.
            new Step(
                hasHmac,
                new MemberAdmission(node.members::current, peers.kinds, peers.health)::around),
            // A member that runs a release before 2.0.0 is turned away.
            new Step(type -> true, MemberAdmission::refusingOutdated),
            // So is one that cannot enforce the locks that an app has.
            new Step(type -> true, keys::fenced),
            // Both sides prove that they hold the master secret.
            new Step(hasHmac, next -> peers.proofs.around(next, state)),
            // References to large values are replaced, so that all further steps see whole records.
            new Step(isAboutRecords, peers.references::around),
            // A clone of a member is turned away before it changes anything.
            new Step(isAboutRecords, peers.processFence::around),
            // The response says which membership this node knew once the request had taken effect.
            new Step(isAboutRecords, peers.gossip::around),
            // The response to a delta names the records that a claim keeps from counting as held.
            new Step(DeltaRequest.TYPE::equals, quorum.keptClaims::deltas),
            // A lookup confirms no absence while a proposal for the key is open.
            new Step(LookupRequest.TYPE::equals, quorum.keptClaims::lookups),
            // A report on an outage gets a summary of the records, if a backup asks for it.
            new Step(OutageReport.TYPE::equals, backups.outage::around));

    Map<String, SyncHandler> handlers = new HashMap<>(records.byType);
    handlers.putAll(rotation.handlers());
    handlers.putAll(grace.handlers());
    handlers.put(UsePoll.TYPE, usage.handler);
    handlers.replaceAll((type, handler) -> behind(steps, type, handler));
    this.byType = node.world.substitutes().handlers(handlers);
  }

  /** Returns {@code handler} behind those of {@code steps} that apply to {@code type}. */
  private static SyncHandler behind(List<Step> steps, String type, SyncHandler handler) {
    SyncHandler chain = handler;
    for (Step step : steps.reversed()) {
      if (step.appliesTo().test(type)) {
        chain = step.around().apply(chain);
      }
    }
    return chain;
  }
}
