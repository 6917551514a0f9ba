package io.novakms.sync;

import io.novakms.message.LargeValue;
import io.novakms.message.LargeValue.Name;
import io.novakms.message.RecordKey;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.Ticker;
import io.novakms.store.DataRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The values that this node can put in the place of a reference: those in its store, and those of
 * recent claims. It keeps the latter even if their proposal was refused, because a slow proposal is
 * easily overtaken, and its next attempt must not be as slow. Thread-safe.
 */
public final class LocalValues {
  /** Limits the hex of the claims' values. The newest one is always kept. */
  static final long MAX_RECENT_CHARS = 12 << 20;

  static final Duration KEPT = Duration.ofMinutes(2);

  private final Function<RecordKey, Optional<DataRecord>> store;
  private final Ticker ticker;
  private final long maxMessageChars;

  // Guarded by the lock of this object. The oldest value comes first.
  private final Map<Name, Recent> recent = new LinkedHashMap<>();
  private long recentChars;

  private record Recent(String hex, long since) {}

  /** Creates the values of a node with the given {@code MAX_SYNC_PAYLOAD_BYTES}. */
  public LocalValues(
      Function<RecordKey, Optional<DataRecord>> store, Ticker ticker, long maxPayloadBytes) {
    this.store = store;
    this.ticker = ticker;
    this.maxMessageChars = Payload.room(maxPayloadBytes);
  }

  /** Keeps those of a claim's {@code values} that are in full. */
  synchronized void keep(List<LargeValue> values) {
    for (LargeValue value : values) {
      if (value.hex().isPresent() && !recent.containsKey(value.name())) {
        recent.put(value.name(), new Recent(value.hex().get(), ticker.nanos()));
        recentChars += value.hex().get().length();
      }
    }
    sweep();
  }

  /** Drops the claims' values that are too old or too many. */
  synchronized void sweep() {
    for (Iterator<Recent> all = recent.values().iterator(); all.hasNext(); ) {
      Recent oldest = all.next();
      boolean fits = recentChars <= MAX_RECENT_CHARS || recent.size() == 1;
      if (fits && ticker.nanos() - oldest.since() < KEPT.toNanos()) {
        return;
      }
      recentChars -= oldest.hex().length();
      all.remove();
    }
  }

  /**
   * Replaces the references among the {@code values} of one message.
   *
   * @param memory reserves memory for so many bytes of a value
   * @return the values that this node lacks
   * @throws KmsException TOO_LARGE if the message would exceed its limit with the values in full
   */
  List<Name> fill(List<LargeValue> values, LongConsumer memory) {
    List<Name> missing = new ArrayList<>();
    long chars = values.stream().mapToLong(LocalValues::chars).sum();
    for (LargeValue value : values) {
      if (value.hex().isEmpty()) {
        recent(value.name())
            .or(() -> stored(value.name()))
            .ifPresentOrElse(value::fill, () -> missing.add(value.name()));
        memory.accept(chars(value) / 2);
        chars += chars(value);
        requireWithinLimit(chars);
      }
    }
    return missing;
  }

  private static int chars(LargeValue value) {
    return value.hex().map(String::length).orElse(0);
  }

  private void requireWithinLimit(long chars) {
    if (chars > maxMessageChars) {
      throw new KmsException(
          KmsException.Kind.TOO_LARGE,
          "the values that the message refers to exceed MAX_SYNC_PAYLOAD_BYTES");
    }
  }

  private synchronized Optional<String> recent(Name name) {
    return Optional.ofNullable(recent.get(name)).map(Recent::hex);
  }

  private Optional<String> stored(Name name) {
    return store
        .apply(name.key())
        .filter(record -> record.valueVersion().equals(name.version()))
        .map(record -> Hex.encode(record.ciphertext()));
  }
}
