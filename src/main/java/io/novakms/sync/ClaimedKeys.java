package io.novakms.sync;

import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import java.util.List;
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

  /** Notes a plain write before it is stored. Until it ends, this node confirms it to no read. */
  void beginWrite(AppId app, String key);

  /**
   * Ends a write that has begun, once it can't get another time any more.
   *
   * @param held its record, if a majority counts it
   */
  void endWrite(AppId app, String key, Optional<DataRecord> held);

  /**
   * Gives a plain write that other members object to the later time {@code timeMs}, if no read or
   * conditional write can have seen it yet.
   *
   * @param blind other members that have not shown the write to a read or a claim, and hold a later
   *     record
   * @return the write with its new time; empty if only {@link #settleAll} can take it further
   */
  Optional<DataRecord> restamp(AppId app, DataRecord write, long timeMs, Set<Wallet> blind);

  /**
   * Decides plain writes that too few members count, and waits until each is in as many stores as
   * its concern demands. The writes share their messages.
   *
   * @return the result of each write, in the same order. It fails with UNAVAILABLE if the write is
   *     not decided in time, or another write took its place: it may survive
   */
  List<Attempt<Replicated>> settleAll(List<Unsettled> writes);

  /**
   * A plain write that a claim has to decide.
   *
   * @param earlier the names under which a retry may have taken effect before a rotation
   * @param concern at least a majority
   * @param askedAt when its request began, by the ticker
   */
  record Unsettled(
      AppId app, DataRecord record, EarlierSeals earlier, WriteConcern concern, long askedAt) {}

  /**
   * A plain write that enough members hold.
   *
   * @param record what was stored
   * @param replicas how many members are known to hold it, this node included
   */
  record Replicated(DataRecord record, int replicas) {}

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
   * Returns the sentences to append to a 503's message if members have lost data, need consent to
   * read their journals, or wait for one that is down; otherwise an empty text. They name the
   * command that ends the wait.
   */
  String awaitedConsent();
}
