package io.novakms.usage;

import io.novakms.keys.KeyRecords;
import io.novakms.model.AppId;
import io.novakms.model.Require;
import io.novakms.model.Wallet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.KeyRecordName;
import java.util.List;

/**
 * A process that may have served keys. Its <em>marker</em> is an empty key record, which exists for
 * as long as the process may have notes that the cluster lacks.
 *
 * @param process lower-case hex digits that differ between the processes of one wallet
 */
record Run(Wallet wallet, String process) {
  /** Returns a run that stands for use at {@code member} that was not noted, or was lost. */
  static Run unnoted(Wallet member) {
    return new Run(member, "0");
  }

  /** Returns the runs that have a marker in this node's copy. */
  static List<Run> marked(KeyRecords records, VerifiedSecret secret) {
    return records.names(secret, KeyRecordName.RUN_KIND).stream()
        .map(name -> parse(name.suffix()))
        .toList();
  }

  /** Reads the result of {@link #toString}, or throws {@link IllegalArgumentException}. */
  static Run parse(String text) {
    String[] parts = text.split("-");
    Require.that(parts.length == 2, "a run must have a wallet and a process");
    return new Run(Wallet.parse(parts[0]), parts[1]);
  }

  KeyRecordName marker() {
    return new KeyRecordName(KeyRecordName.RUN_KIND, AppId.CLUSTER, toString());
  }

  @Override
  public String toString() {
    return wallet.address() + "-" + process;
  }
}
