package io.novakms.sync.claim;

import io.novakms.journal.ClaimLog;
import io.novakms.message.RecordKey;
import io.novakms.store.DataRecord;
import java.util.Optional;

/** Gives tests of whole nodes access to what a member keeps of claims. */
public final class TestClaims {
  private TestClaims() {}

  /** Returns whether the member writes its claims to its journal. */
  public static boolean areJournaled(Claims claims) {
    return claims.memory.writer.log().isFollowing();
  }

  /** Returns the writer of a member without a journal. */
  static ClaimWriter withoutJournal() {
    return new ClaimWriter(() -> ClaimLog.NONE, Runnable::run, () -> {});
  }

  /** Returns the record of the latest proposal that the member has for {@code key}. */
  public static Optional<DataRecord> accepted(Claims claims, RecordKey key) {
    return claims.memory.of(key).accepted().record();
  }
}
