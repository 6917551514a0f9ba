package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalOpening.Memory;
import io.novakms.journal.JournalOpening.Mode;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.UUID;

/**
 * The facts and decisions of a process that outlast a single {@link JournalOpening}.
 *
 * @param lastUser the wallet that used the data directory before this process
 * @param base how far the journal reached that this process found at its start
 * @param aside the secret whose journals the next opening sets aside
 * @param olderAllowed the secret under which an operator has allowed reading older journals
 * @param completeMemory the epoch of a store that holds everything in the older journals
 */
record JournalHistory(
    Optional<Wallet> lastUser,
    Optional<JournalPosition> base,
    Optional<SecretHash> aside,
    Optional<SecretHash> olderAllowed,
    Optional<UUID> completeMemory) {
  static final JournalHistory NONE =
      new JournalHistory(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  JournalHistory lastUsedBy(Wallet wallet) {
    return new JournalHistory(Optional.of(wallet), base, aside, olderAllowed, completeMemory);
  }

  /** Notes the position of a journal that was read, unless an earlier one was. */
  JournalHistory found(Optional<JournalPosition> at) {
    return new JournalHistory(lastUser, base.or(() -> at), aside, olderAllowed, completeMemory);
  }

  JournalHistory settingAside(Optional<SecretHash> secret) {
    return new JournalHistory(lastUser, base, secret, olderAllowed, completeMemory);
  }

  JournalHistory allowingOlder(Optional<SecretHash> secret) {
    return new JournalHistory(lastUser, base, aside, secret, completeMemory);
  }

  JournalHistory completeIn(UUID epoch) {
    return new JournalHistory(lastUser, base, aside, olderAllowed, Optional.of(epoch));
  }

  boolean isComplete(UUID epoch) {
    return completeMemory.filter(epoch::equals).isPresent();
  }

  /** Returns what the next opening under {@code secret} does with the files. */
  Mode mode(MasterSecret secret) {
    if (aside.filter(secret::continues).isPresent()) {
      return Mode.AFRESH;
    }
    return olderAllowed.filter(secret.hash()::equals).isPresent() ? Mode.READ_OLDER : Mode.READ;
  }

  /** Returns what the store with this epoch holds of the older journals. */
  Memory memory(UUID epoch, boolean isDurable) {
    if (!isComplete(epoch)) {
      return Memory.PARTIAL;
    }
    return isDurable ? Memory.DURABLE : Memory.COMPLETE;
  }
}
