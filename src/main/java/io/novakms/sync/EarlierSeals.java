package io.novakms.sync;

import io.novakms.store.DataRecord;
import java.util.List;
import java.util.Optional;

/**
 * The names that a write with {@code once} has under the earlier generations of the master secret.
 * All attempts of a call produce the same stored bytes only under the same data key, so attempts on
 * both sides of a rotation need these names to recognize each other.
 *
 * @param versions the value's {@linkplain DataRecord#valueVersion version} in each earlier
 *     generation, starting with generation 0
 * @param marks its {@linkplain DataRecord#mark mark} in each
 */
public record EarlierSeals(List<String> versions, List<Long> marks) {

  /** For generation 0, deletions, and writes without {@code once}. */
  public static final EarlierSeals NONE = new EarlierSeals(List.of(), List.of());

  /** Copies the lists. */
  public EarlierSeals {
    versions = List.copyOf(versions);
    marks = List.copyOf(marks);
  }

  /**
   * Returns the version that the value had with {@code mark}; empty if that is not one of these.
   */
  public Optional<String> versionOf(long mark) {
    return Optional.of(marks.indexOf(mark)).filter(index -> index >= 0).map(versions::get);
  }
}
