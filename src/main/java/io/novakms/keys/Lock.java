package io.novakms.keys;

import io.novakms.model.Wallet;
import java.time.Instant;

/** One wallet's reason to refuse keys of an app. A key works only if no lock covers it. */
public sealed interface Lock {
  /** Returns the wallet that set the lock. */
  Wallet by();

  /** Returns when it was set. */
  Instant at();

  /** Returns the {@linkplain AppLocks#revision revision} in which it was last set. */
  long revision();

  /** Returns the same lock, as set in {@code revision}. */
  default Lock inRevision(long revision) {
    return setAt(at(), revision);
  }

  /** Returns whether {@code other} is the same wallet's lock on the same keys. */
  default boolean isLike(Lock other) {
    return equals(other.setAt(at(), revision()));
  }

  private Lock setAt(Instant at, long revision) {
    return switch (this) {
      case Disabled lock -> new Disabled(lock.name(), by(), at, revision);
      case Minimum lock -> new Minimum(lock.generation(), by(), at, revision);
    };
  }

  /** Covers the keys named {@code name} or {@code name:…}, with any policy and generation. */
  record Disabled(String name, Wallet by, Instant at, long revision) implements Lock {
    @Override
    public String toString() {
      return "Disabled[name hidden]";
    }
  }

  /** Covers all keys below {@code generation}. */
  record Minimum(int generation, Wallet by, Instant at, long revision) implements Lock {}
}
