package io.novakms.client;

import io.novakms.client.NovaKmsException.Conflict;
import io.novakms.client.NovaKmsException.KeyErased;
import io.novakms.client.NovaKmsException.KeyMissing;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Creates, reads and erases the stored random seeds of erasable keys. It caches nothing, so an
 * erasure applies at once. Thread-safe.
 */
final class ErasableKeys {
  static final String PREFIX = "nova-kms/erasable/";
  private static final byte LIVE = 1;
  private static final int STORED_BYTES = 33;

  /** A value and not a deletion, which nodes forget, so that no backup brings the seed back. */
  private static final byte[] ERASED = {0};

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Requests cluster;

  ErasableKeys(Requests cluster) {
    this.cluster = cluster;
  }

  /** Returns {@code name} after checking that it is not empty and has a UTF-8 form. */
  static String checked(String name) {
    if (name.isEmpty() || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw new IllegalArgumentException(
          "an erasable key's name must not be empty or contain an unpaired surrogate");
    }
    return name;
  }

  /** Stores a new seed, unless the key exists. */
  void create(String name, Deadline deadline) {
    byte[] value = new byte[STORED_BYTES];
    RANDOM.nextBytes(value);
    value[0] = LIVE;
    if (!write(name, value, Write.ifAbsent(), deadline)) {
      seed(name, run(readOperation(name), deadline));
    }
  }

  /** Replaces the seed. A conditional write reaches a majority under any write concern. */
  void erase(String name, Deadline deadline) {
    Value stored = read(name, deadline);
    while (!isErased(stored) && !write(name, ERASED, Write.ifVersion(stored.version()), deadline)) {
      stored = read(name, deadline);
    }
  }

  /** Returns the read of a key. It is consistent, because a node can miss an erasure. */
  static Operation<Optional<Value>> readOperation(String name) {
    return Operation.getConsistent(PREFIX + name);
  }

  private Value read(String name, Deadline deadline) {
    return run(readOperation(name), deadline).orElseThrow(() -> missing(name));
  }

  /** Returns whether the write's condition held. */
  private boolean write(String name, byte[] value, Write condition, Deadline deadline) {
    try {
      run(Operation.put(PREFIX + name, value, condition), deadline);
      return true;
    } catch (Conflict e) {
      return false;
    }
  }

  private <T> T run(Operation<T> operation, Deadline deadline) {
    return operation.read(cluster.ask(operation.newRequest(OptionalInt.of(0)), deadline));
  }

  /** Returns the seed in a key's stored value, or throws if the key is erased or missing. */
  static byte[] seed(String name, Optional<Value> value) {
    Value stored = value.orElseThrow(() -> missing(name));
    if (isErased(stored)) {
      throw new KeyErased(
          "the erasable key '" + name + "' was erased; new data needs another name");
    }
    if (stored.bytes().length != STORED_BYTES || stored.bytes()[0] != LIVE) {
      throw new KeyMissing(
          "the value of '" + PREFIX + name + "' is not an erasable key; restore it from a backup");
    }
    return Arrays.copyOfRange(stored.bytes(), 1, STORED_BYTES);
  }

  private static boolean isErased(Value stored) {
    return Arrays.equals(stored.bytes(), ERASED);
  }

  private static KeyMissing missing(String name) {
    return new KeyMissing(
        ("the erasable key '" + name + "' does not exist. Check the name. Create a new key with")
            + " createErasableKey, but restore a lost one from a backup");
  }
}
