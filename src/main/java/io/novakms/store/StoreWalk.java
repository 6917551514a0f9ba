package io.novakms.store;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * Visits the keys of a store in slices, while the store serves. Every key that is held from the
 * start of the walk to its end is visited once, including a key whose write was under way at the
 * start. Keys that are added later may be missed. Not thread-safe.
 */
public final class StoreWalk {

  /** Maximum number of keys in a slice, which bounds how long writes wait for the walk. */
  static final int SLICE = 1024;

  private final Iterator<Namespace> namespaces;
  private Namespace namespace;
  private Iterator<String> keys = Collections.emptyIterator();

  StoreWalk(List<Namespace> namespaces) {
    this.namespaces = namespaces.iterator();
  }

  /** Returns whether keys are left. */
  public boolean hasNext() {
    while (!keys.hasNext() && namespaces.hasNext()) {
      namespace = namespaces.next();
      keys = namespace.heldKeys();
    }
    return keys.hasNext();
  }

  /** Returns the present records of the next slice. Requires {@link #hasNext}. */
  public List<Change> next() {
    return namespace.records(nextKeys());
  }

  /** Adds the next slice to the store's digest, and returns its size. Requires {@link #hasNext}. */
  int digestNext() {
    List<String> slice = nextKeys();
    namespace.digest(slice);
    return slice.size();
  }

  private List<String> nextKeys() {
    List<String> slice = new ArrayList<>();
    while (keys.hasNext() && slice.size() < SLICE) {
      slice.add(keys.next());
    }
    return slice;
  }
}
