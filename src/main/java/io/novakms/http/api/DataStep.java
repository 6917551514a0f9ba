package io.novakms.http.api;

import io.novakms.message.RecordKey;
import io.novakms.store.DataRecord;
import io.novakms.sync.ClaimedKeys.Replicated;
import io.novakms.sync.claim.ConditionalWrite;
import io.novakms.sync.claim.Outcome;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.read.FreshReads;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * The next thing that an operation needs. An operation describes its waits instead of performing
 * them, so that {@link DataSteps} can share one wait among all operations of a batch. A single
 * request takes the same steps.
 */
sealed interface DataStep {
  /** The operation is complete. */
  record Done(JsonNode response) implements DataStep {
    @Override
    public String toString() {
      return "Done[response hidden]";
    }
  }

  /** The operation stores a record and waits for the journal and the other members. */
  record Write(ReplicatedWrites.Write write, Function<Optional<Replicated>, DataStep> next)
      implements DataStep {}

  /**
   * The operation has a majority confirm the value of a key.
   *
   * @param otherwise the step to take if a member turns out to lack fresh reads
   */
  record Fresh(
      String key,
      ReadMode mode,
      Function<FreshReads.Found, DataStep> next,
      Supplier<DataStep> otherwise)
      implements DataStep {
    @Override
    public String toString() {
      return "Fresh[key hidden]";
    }
  }

  /** The operation asks the other members for a key that has no value on this node. */
  record Lookup(String key, Function<Optional<DataRecord>, DataStep> next) implements DataStep {
    @Override
    public String toString() {
      return "Lookup[key hidden]";
    }
  }

  /** The operation asks the other members whether the value on this node is outdated. */
  record Refresh(RecordKey key, Supplier<DataStep> next) implements DataStep {}

  /**
   * The operation is a write that a claim decides.
   *
   * @param heldBytes the size of the key's present record, of which each member returns a copy
   */
  record Claim(ConditionalWrite write, int heldBytes, Function<Outcome, JsonNode> response)
      implements DataStep {}

  /** The operation needs quorum rounds of its own, which it cannot share with others. */
  record Alone(Supplier<JsonNode> work) implements DataStep {}
}
