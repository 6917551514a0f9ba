package io.novakms.wiring;

import io.novakms.message.MasterSecretRequest;
import io.novakms.message.OutageReport;
import io.novakms.peer.HolderStatement;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncHandler;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The handlers of all requests to {@code /sync}, behind the check that a peer holds the secret. */
@NodeScoped
final class SyncHandlers {
  final Map<String, SyncHandler> byType;

  @Inject
  SyncHandlers(
      LocalGraph node,
      PeerGraph peers,
      MembershipGraph membership,
      RecordHandlers records,
      RotationGraph rotation,
      GraceGraph grace,
      BackupGraph backups) {
    Map<String, SyncHandler> all = new HashMap<>(records.byType);
    all.putAll(rotation.handlers());
    all.putAll(grace.handlers());
    all.computeIfPresent(OutageReport.TYPE, (type, handler) -> backups.outage.around(handler));
    Function<VerifiedSecret, HolderStatement.State> state =
        secret ->
            new HolderStatement.State(
                node.disk.isPresent(), membership.catchUp.caughtUpView(secret.hash()).isPresent());
    // Only the request for the secret comes without an HMAC, so it proves nothing.
    all.replaceAll(
        (type, handler) ->
            type.equals(MasterSecretRequest.TYPE) ? handler : peers.proofs.around(handler, state));
    this.byType = node.world.substitutes().handlers(all);
  }
}
