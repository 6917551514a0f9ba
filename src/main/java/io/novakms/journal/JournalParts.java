package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.store.DataStore;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the classes behind a {@link NodeJournal} need of their node.
 *
 * @param self the node's wallet
 * @param wasLastUser whether a wallet is known to be the last that used the directory before this
 *     process
 * @param log the log of {@code store}
 */
record JournalParts(
    JournalSetup setup,
    Supplier<Wallet> self,
    Predicate<Wallet> wasLastUser,
    DataStore store,
    DurableLog log,
    IncarnationKeeper incarnations,
    Scheduler scheduler) {

  /** Returns the node's own segments under {@code secret}. */
  SegmentFiles files(MasterSecret secret) {
    return new SegmentFiles(setup, self.get(), secret);
  }

  /** Returns whether another member has, or may have, that wallet. Its files must then stay. */
  boolean isMember(Wallet wallet) {
    return incarnations.isOtherMember(wallet);
  }
}
