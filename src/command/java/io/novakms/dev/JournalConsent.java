package io.novakms.dev;

import io.novakms.journal.NodeJournal;
import io.novakms.journal.RewriteState;
import io.novakms.model.KmsException;
import jakarta.inject.Inject;
import java.util.Optional;

/** Lets a development node read a journal from before a rotation, without an operator. */
final class JournalConsent {
  private final Optional<NodeJournal> journal;

  @Inject
  JournalConsent(Optional<NodeJournal> journal) {
    this.journal = journal;
  }

  void giveIfNeeded() {
    journal.ifPresent(JournalConsent::consent);
  }

  /** Only this command writes the directory, so a journal of an older generation is genuine. */
  private static void consent(NodeJournal journal) {
    try {
      if (journal.rewriteState() == RewriteState.UNREAD) {
        journal.readOlderJournal();
      }
    } catch (KmsException e) {
      // A tick may act on an earlier consent between the check and the call.
      if (e.kind() != KmsException.Kind.CONFLICT) {
        throw e;
      }
    }
  }
}
