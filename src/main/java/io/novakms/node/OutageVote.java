package io.novakms.node;

import io.novakms.message.OutageReport;

/** What one member's response says about an outage of the chain. */
sealed interface OutageVote {
  /** The member gave an authenticated report. */
  record Reported(OutageReport report) implements OutageVote {}

  /** The member gave no report, but shows that it reads the chain. This needs no proof. */
  record Reads() implements OutageVote {}

  /** The member said nothing of use. */
  record Silent() implements OutageVote {}
}
