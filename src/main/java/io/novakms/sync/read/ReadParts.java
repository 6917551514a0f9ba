package io.novakms.sync.read;

import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataStore;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.OwnCopies;
import io.novakms.sync.lookup.LookupListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of a node that fresh reads use.
 *
 * @param peers the other members
 * @param lastProbe tells how far each member is
 * @param intake checks the records that members send
 * @param timeout how long a read waits for members: {@code KMS_WRITE_TIMEOUT_MS}
 * @param listener counts the messages and outcomes
 */
public record ReadParts(
    SyncContext context,
    Supplier<PeerSet> peers,
    Function<Wallet, Optional<Probe>> lastProbe,
    DataStore store,
    OwnCopies copies,
    RecordIntake intake,
    Duration timeout,
    LookupListener listener) {

  long nanos() {
    return context.ticker().nanos();
  }

  /** Returns the valid records in {@code data}, which {@code member} has sent, by key. */
  Map<RecordKey, List<OwnCopies.Offer>> offers(
      VerifiedSecret secret, RecordData data, Wallet member) {
    Map<RecordKey, List<OwnCopies.Offer>> offers = new HashMap<>();
    data.forEach(
        (key, json) -> {
          try {
            OwnCopies.Offer offer =
                new OwnCopies.Offer(intake.read(secret, key.app(), json), member);
            offers.computeIfAbsent(key, none -> new ArrayList<>()).add(offer);
          } catch (KmsException invalid) {
            // Its stamp still counts, so no older record is returned on that member's word.
          }
        });
    return offers;
  }
}
