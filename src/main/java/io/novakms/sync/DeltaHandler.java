package io.novakms.sync;

import io.novakms.message.DeltaRequest;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.store.DataStore;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Merges the changes that a peer pushes (protocol, section 7, {@code delta}). Every record that the
 * answer does not count as rejected is merged by then.
 *
 * <p>Where the request has {@code "tell_epoch": true}, the answer has {@code epoch}, the epoch of
 * the memory that holds the records. A changed epoch tells the sender that this node restarted, and
 * that what it acknowledged before is lost.
 *
 * <p>Where the request tells the sender's incarnation and the incarnations that it knows of, they
 * are remembered, and the answer tells those of this node: its incarnation from before the records
 * were merged, and what it knew of by the time they were.
 *
 * @param intake where the records go
 * @param store the store behind it, for its epoch
 * @param incarnations the incarnation of this node, and those of others
 * @param isHolder whether this node counts as a holder of writes, which a debtor does not
 */
public record DeltaHandler(
    RecordIntake intake, DataStore store, KnownIncarnations incarnations, BooleanSupplier isHolder)
    implements SyncHandler {
  /** Marks a request that needs only the fields of every response, and so no open journal. */
  public static final String REPORTS_ONLY = "reports_only";

  @Override
  public ObjectNode answer(SyncRequest request) {
    if (request.inner().path(REPORTS_ONLY).booleanValue(false)) {
      return JsonNodeFactory.instance.objectNode();
    }
    // Read before the merge: where the store is emptied meanwhile, the sender gets the old epoch.
    String epoch = store.feed().epoch().toString();
    DeltaRequest delta = DeltaRequest.of(request.inner(), request.caller());
    delta.view().ifPresent(incarnations::learn);
    long incarnation = incarnations.durable().incarnation();
    MergeStats stats = intake.take(request.secret(), delta.data(), request.caller());
    if (stats.total() > 0 && !isHolder.getAsBoolean()) {
      // Senders count no holder after a 503, and push the records again.
      throw new KmsException(
          Kind.UNAVAILABLE, "this node acknowledges no write while it lacks data");
    }
    // What was received meanwhile counts as known before: that only makes an answer count less.
    IncarnationView now = incarnations.durable();
    Optional<IncarnationView> view =
        delta.view().map(_ -> new IncarnationView(now.member(), incarnation, now.known()));
    return stats.toResponse(Optional.of(epoch).filter(_ -> delta.tellEpoch()), view).toJson();
  }
}
