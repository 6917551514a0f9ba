package io.novakms.sync.claim;

import io.novakms.message.Ballot;
import io.novakms.message.ProposalData;
import io.novakms.message.RecentWrites;
import io.novakms.message.StoredRecord;
import io.novakms.store.DataRecord;
import java.util.Optional;

/**
 * What is proposed for a key.
 *
 * @param ballot its number
 * @param record empty where there is nothing but what the stores have
 * @param past the writes that took effect, this one included
 */
record Proposal(Ballot ballot, Optional<DataRecord> record, RecentWrites past) {
  static final Proposal NONE = new Proposal(Ballot.NONE, Optional.empty(), RecentWrites.NONE);

  /** The same once the record is in the store. */
  Proposal stored() {
    return new Proposal(ballot, Optional.empty(), past);
  }

  /**
   * Returns whether {@code stored} is the record of this proposal. The proposal was then decided,
   * because a store gets the record only after a majority has accepted it.
   */
  boolean isDecidedAs(DataRecord stored) {
    return stored.updatedAtMs() == ballot.timeMs() && past.names(stored.valueVersion());
  }

  ProposalData toData() {
    return new ProposalData(ballot, record.map(StoredRecord::toJson), past);
  }
}
