package io.novakms.store;

import io.novakms.store.StoreDigest.Digested;
import java.util.List;

/** The part of a {@link StoreDigest} that is compared with one peer. */
public interface DigestView {
  /** Returns the sum of the hashes in the buckets {@code from} (inclusive) to {@code to}. */
  long sum(int from, int to);

  /** Returns the records in {@code bucket}, without those that are about to be forgotten. */
  List<Digested> records(int bucket);
}
