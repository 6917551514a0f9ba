package io.novakms.journal;

import io.novakms.model.AppId;
import io.novakms.store.DataRecord;
import java.util.Optional;

/**
 * One change of a member's part in claims (docs/design/journal.md). The journal knows which entries
 * replace which, but not what their content means.
 *
 * @param app the app of the key; 0 in an entry that concerns no key
 * @param content must not be changed
 * @param record the record of a proposal, unless the store has it or a later one
 */
public record ClaimEntry(
    Kind kind, AppId app, String key, byte[] content, Optional<DataRecord> record) {
  /** What an entry says. The order is part of the format. */
  public enum Kind {
    /** All earlier entries are void. */
    BEGUN,
    /** Whether the entries are complete. The last one applies. */
    STANDING,
    /** The promise of a key. The last one applies. */
    PROMISED,
    /** The accepted proposal of a key. The last one applies. */
    ACCEPTED,
    /** Further request ids of a key. */
    IDS,
    /** All earlier entries of a key are void. */
    FORGOTTEN
  }

  /** Returns an entry that concerns no key. */
  public static ClaimEntry ofMember(Kind kind, byte[] content) {
    return new ClaimEntry(kind, AppId.CLUSTER, "", content, Optional.empty());
  }

  /** Identifies the key of an entry. */
  record Name(AppId app, String key) {}

  Name name() {
    return new Name(app, key);
  }

  /** Omits the key, which belongs to the app. */
  @Override
  public String toString() {
    return "claim entry " + kind;
  }
}
