package io.novakms.sync.push;

import io.novakms.model.Wallet;
import java.util.Set;

/**
 * The objections of members to the time of a plain write; see {@link PendingWrite}.
 *
 * @param timeMs a time later than the records of all that object; 0 if none does
 * @param blind those of them that have not shown the write to a claim, and never will
 */
record Objections(long timeMs, Set<Wallet> blind) {
  boolean isEmpty() {
    return timeMs == 0;
  }
}
