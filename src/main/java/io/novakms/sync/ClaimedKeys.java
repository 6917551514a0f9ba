package io.novakms.sync;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import java.util.Optional;
import java.util.Set;

/**
 * What plain reads and writes have to know of conditional ones, which build on them ({@code
 * sync.claim}). Where nobody uses those, each question is answered at once.
 */
public interface ClaimedKeys {
  /**
   * Whether all members take part in conditional writes, as of the latest tick. Else there are
   * none, and plain writes need not heed them.
   */
  boolean areHeeded();

  /**
   * Whether this node promised something later than a plain write, which it stored by now: it does
   * not count as one that holds it then.
   */
  boolean isClaimed(AppId app, DataRecord record);

  /**
   * Gives a plain write that other members object to the later time {@code timeMs}, if no
   * consistent read or conditional write can have seen it yet.
   *
   * @param blind other members that have not shown the write to a claim, and hold a later record
   * @return the write with its new time; empty if only {@link #settle} can take it further
   */
  Optional<DataRecord> restamp(AppId app, DataRecord write, long timeMs, Set<Wallet> blind);

  /**
   * Takes a plain write further that too few members count, and waits until it is in as many stores
   * as {@code concern} demands, like one that met no promise.
   *
   * @param earlier the names under which a retry may have taken effect before a rotation
   * @param concern a majority at least
   * @return the record as it is now, and how many members have it
   * @throws io.novakms.model.KmsException UNAVAILABLE where that is not decided in time, or another
   *     write took its place: it may survive
   */
  Settled settle(AppId app, DataRecord record, EarlierSeals earlier, WriteConcern concern);

  /**
   * A plain write that was decided.
   *
   * @param replicas how many members hold it
   */
  record Settled(DataRecord record, int replicas) {}

  /**
   * Whether a proposal for a key waits here that may have been decided: only {@link #read} can say
   * whether there is a value then.
   */
  boolean isOpen(VerifiedSecret secret, AppId app, String key);

  /**
   * The live value that a majority of the members decided.
   *
   * @throws io.novakms.model.KmsException UNAVAILABLE where that can't be said in time
   */
  Optional<DataRecord> read(VerifiedSecret secret, AppId app, String key);

  /**
   * Returns the sentences to append to an undecided request's message if members wait for an
   * operator's consent to read their journals; otherwise an empty text. That wait may not end by
   * itself, and members that restarted with them can't catch up meanwhile.
   */
  String awaitedConsent();
}
