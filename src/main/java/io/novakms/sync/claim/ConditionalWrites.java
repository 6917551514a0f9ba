package io.novakms.sync.claim;

import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.sync.lookup.UndecidedException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes that take effect only where their condition holds, and reads of what a majority of the
 * members has decided. Linearizable for each key, at whatever nodes they are asked for: of all
 * writes that start from the same state one takes effect at most, and nothing that was answered is
 * undone by the others. Safe for use by many threads.
 *
 * <p>Each waits for {@code KMS_WRITE_TIMEOUT_MS} at most. Plain writes go on by {@link
 * io.novakms.sync.push.ReplicatedWrites}, which takes part by itself where it meets a conditional
 * one.
 */
public interface ConditionalWrites {
  /**
   * Writes or deletes a value where the condition holds. Returns once a majority of the members has
   * the outcome; what was written can be read at this node then.
   *
   * @param secret of the request's permit; the value is sealed under a key of it
   * @return {@link Outcome.Written}, also where an earlier request with the same id did it; or
   *     {@link Outcome.Conflict}, and this request has changed nothing then, and never will
   * @throws UndecidedException where too few members answer in time, a member knows no conditional
   *     writes, or too many keys are in use by them; the message names the members. It may still
   *     take effect: the same request with the same id, at any node, ends as if it had been sent
   *     once
   * @throws io.novakms.store.StoreFullException where there is no room for it; nothing has changed
   * @throws KmsException UNAVAILABLE where the cluster has another master secret by now
   */
  default Outcome write(VerifiedSecret secret, ConditionalWrite write) {
    return writeAll(secret, List.of(write)).get(0).get();
  }

  /**
   * Performs writes of one app to distinct keys, each as {@link #write} does. They share their
   * messages, one journal sync and one push.
   *
   * @return the outcome or the failure of each write, in the same order
   */
  List<Attempt<Outcome>> writeAll(VerifiedSecret secret, List<ConditionalWrite> writes);

  /**
   * The live value that a majority of the members has decided; it is merged here, too.
   *
   * @return empty where it is decided that there is none
   * @throws UndecidedException where too few members answer in time
   * @throws KmsException UNAVAILABLE where the cluster has another master secret by now
   */
  Optional<DataRecord> read(VerifiedSecret secret, AppId app, String key);

  /**
   * The members that are known not to take part. While there is one, nothing is decided here, and
   * keys that are written once take plain writes. Costs nothing that a write would notice.
   */
  Set<Wallet> unable();

  /** How this went since the start, and what it takes now. */
  ClaimCounts counts();
}
