package io.novakms.sync.snapshot;

import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.Responder;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotPageResponse;
import io.novakms.message.TransferJson;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.repair.MissingRecords;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Obtains the result of a peer's snapshot while moving only the records that this node lacks. It is
 * a comparison between two empty pages of that snapshot, which must show the same source in the
 * same state. docs/design/replication.md, "A comparison in place of the snapshot", has the
 * argument. Not thread-safe.
 */
final class ComparedSnapshot {
  /** Maximum number of comparisons that are begun before the snapshot is taken instead. */
  private static final int MAX_BEGINNINGS = 4;

  private final SyncContext context;
  private final RecordIntake intake;
  private final VerifiedSecret secret;
  private final Wallet peer;

  private int beginnings;
  private long askedIn;
  private boolean isComplete;

  /** Null until the first page has come. */
  private Begun begun;

  /** Everything that must be the same before and after the comparison. */
  private record Conditions(
      long ownIncarnation,
      String epoch,
      Responder responder,
      long incarnation,
      boolean isCaughtUp,
      boolean isInDebt) {}

  private record Begun(Conditions conditions, MemoryState memory, MissingRecords missing) {}

  ComparedSnapshot(SyncContext context, RecordIntake intake, VerifiedSecret secret, Wallet peer) {
    this.context = context;
    this.intake = intake;
    this.secret = secret;
    this.peer = peer;
  }

  boolean isComplete() {
    return isComplete;
  }

  /** Returns the share of the keys that have been compared, from 0 to 1. */
  double share() {
    return begun == null ? 0 : begun.missing().share();
  }

  /** Discards what was compared. The records that came stay, and are not moved again. */
  void beginAgain() {
    begun = null;
  }

  /** Returns the next request, for a response of about {@code bytes} at most. */
  ObjectNode request(long bytes) {
    if (isComparing()) {
      return begun.missing().request(bytes);
    }
    IncarnationView own = context.catchUp().own();
    askedIn = own.incarnation();

    return TransferJson.markWithoutRecords(
        new SnapshotPageRequest(
                Optional.of(own.member()), Optional.empty(), Optional.of(1), Optional.of(own))
            .toJson());
  }

  /**
   * Takes the response to the last request, and returns how many records it brought.
   *
   * @throws NotAcknowledgedException if the snapshot has to be taken instead
   */
  long take(JsonNode response) {
    if (!isComparing()) {
      takePage(response);
    } else if (Responder.of(response).equals(begun.conditions().responder())) {
      return begun.missing().take(response);
    } else {
      beginAgain();
    }
    return 0;
  }

  private boolean isComparing() {
    return begun != null && !begun.missing().isOver();
  }

  private void takePage(JsonNode response) {
    SnapshotPageResponse page = SnapshotPageResponse.of(response, peer);
    MemoryState memory = page.memory().orElseThrow();
    context.catchUp().learn(memory.view());
    // A peer states its incarnation only to a node that has one itself.
    if (page.epoch().isEmpty() || memory.view().incarnation() == 0 && askedIn != 0) {
      throw new NotAcknowledgedException("it does not say which store it compares");
    }
    Conditions now =
        new Conditions(
            askedIn,
            page.epoch().get(),
            Responder.of(response),
            memory.view().incarnation(),
            memory.isCaughtUp(),
            memory.isInDebt());
    if (begun != null && begun.conditions().equals(now)) {
      // A record that a push has just brought was not asked for, and may not be on the disk yet.
      intake.awaitDurable();
      context.catchUp().merged(askedIn, begun.memory());
      isComplete = true;
    } else if (++beginnings <= MAX_BEGINNINGS) {

      begun = new Begun(now, memory, new MissingRecords(intake, secret, peer));
    } else {
      throw new NotAcknowledgedException(MAX_BEGINNINGS + " comparisons were interrupted");
    }
  }
}
