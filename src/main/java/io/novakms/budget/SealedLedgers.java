package io.novakms.budget;

import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.StoredValues;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.LedgerKeys;
import io.novakms.sync.lookup.UndecidedException;

/** Encrypts ledgers under the cluster's own data key, which no app can derive. Thread-safe. */
record SealedLedgers(StoredValues values) {
  byte[] seal(VerifiedSecret secret, Ledger ledger) {
    return values.seal(secret.keys().dataKey(LedgerKeys.NAMESPACE), LedgerCodec.encode(ledger));
  }

  /**
   * Returns the ledger in {@code record}, which may be of an earlier generation of the secret.
   *
   * @throws UndecidedException if it is unreadable, since it must not be taken for an empty one
   */
  Ledger open(VerifiedSecret secret, DataRecord record) {
    try {
      return LedgerCodec.decode(
          values.open(secret.keys().dataKey(LedgerKeys.NAMESPACE), record.ciphertext()));
    } catch (DecryptionException | IllegalArgumentException e) {
      throw new UndecidedException(
          "this node cannot read the key's ledger: try a node of the newest release");
    }
  }
}
