package io.novakms.client;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.databind.node.ObjectNode;

/**
 * How a value is written: under which condition, for how long, and held by how many nodes. An
 * immutable value.
 */
public final class Write {
  private static final Write ALWAYS = new Write(false, Optional.empty(), 0, Optional.empty(), "");

  private final boolean ifAbsent;
  private final Optional<String> ifVersion;
  private final long ttlMs;
  private final Optional<String> concern;
  private final String id;

  private Write(
      boolean ifAbsent,
      Optional<String> ifVersion,
      long ttlMs,
      Optional<String> concern,
      String id) {
    this.ifAbsent = ifAbsent;
    this.ifVersion = ifVersion;
    this.ttlMs = ttlMs;
    this.concern = concern;
    this.id = id;
  }

  /** Whatever is there. */
  public static Write always() {
    return ALWAYS;
  }

  /** Only where there is no value: of any number of such writes one at most succeeds. */
  public static Write ifAbsent() {
    return new Write(true, Optional.empty(), 0, Optional.empty(), "");
  }

  /** Only in the place of the value with this {@link Value#version}. */
  public static Write ifVersion(String version) {
    return new Write(false, Optional.of(version), 0, Optional.empty(), "");
  }

  /** The value ends after {@code time}; without it, it is there for ever. */
  public Write lasting(Duration time) {
    if (time.toMillis() <= 0) {
      throw new IllegalArgumentException(
          "a lifetime must be at least one millisecond, not " + time);
    }
    return new Write(ifAbsent, ifVersion, time.toMillis(), concern, id);
  }

  /**
   * Answered only when so many nodes hold it.
   *
   * @param concern {@code local}, {@code one}, {@code majority} or {@code all}; less than what the
   *     cluster demands changes nothing
   */
  public Write heldBy(String concern) {
    return new Write(ifAbsent, ifVersion, ttlMs, Optional.of(concern), id);
  }

  /**
   * A name of your own for this write, by which it is the same one when it is sent again within ten
   * minutes, by another process, too. Without it, each call has a name of its own.
   *
   * @param id 1 to 64 characters
   */
  public Write named(String id) {
    if (id.isEmpty() || id.length() > 64) {
      throw new IllegalArgumentException("the name of a write must have 1 to 64 characters");
    }
    return new Write(ifAbsent, ifVersion, ttlMs, concern, id);
  }

  boolean isConditional() {
    return ifAbsent || ifVersion.isPresent();
  }

  /** Whether it is what a runtime can do that knows neither conditions nor write concerns. */
  boolean isPlain() {
    return !isConditional() && concern.isEmpty() && id.isEmpty();
  }

  long ttlMs() {
    return ttlMs;
  }

  /** Adds its fields to the body of a {@code PUT}. */
  void describePut(ObjectNode body) {
    body.put("ttl_ms", ttlMs);
    if (ifAbsent) {
      body.put("if_absent", true);
    }
    describe(body);
  }

  /** Adds its fields to the body of a {@code DELETE}. */
  void describeDelete(ObjectNode body) {
    if (ifAbsent || ttlMs != 0) {
      throw new IllegalArgumentException("a deletion must not have ifAbsent or a lifetime");
    }
    describe(body);
  }

  private void describe(ObjectNode body) {
    ifVersion.ifPresent(version -> body.put("if_version", version));
    concern.ifPresent(held -> body.put("write_concern", held));
    if (!id.isEmpty()) {
      body.put("id", id);
      return;
    }
    String drawn = UUID.randomUUID().toString();
    body.putObject("once").put("id", drawn);
    if (isConditional()) {
      // Nodes record a conditional write's outcome under this name.
      body.put("id", drawn);
    }
  }
}
