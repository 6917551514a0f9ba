package io.novakms.registry.rpc;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * A block that answers were read at.
 *
 * @param number its height
 * @param hash {@code 0x} and 64 hex digits
 * @param timestamp when it was made, by its maker's clock
 */
public record ChainBlock(long number, String hash, Instant timestamp) {
  private static final Pattern HASH = Pattern.compile("0x[0-9a-f]{64}");

  /**
   * Decodes the answer {@code block} of {@code eth_getBlockByNumber}.
   *
   * @throws UnreadableException where there is no such block, or it is not one
   */
  public static ChainBlock translate(JsonNode block) {
    if (block.isNull()) {
      throw UnreadableException.unanswered("the node does not have it");
    }
    String hash = block.path("hash").asString("");
    if (!HASH.matcher(hash).matches()) {
      throw UnreadableException.malformed("its hash is not 32 bytes in hex");
    }
    return new ChainBlock(
        heightOrDate(block.path("number")),
        hash,
        Instant.ofEpochSecond(heightOrDate(block.path("timestamp"))));
  }

  /** Returns whether this block was made more than {@code time} after {@code other}. */
  boolean isLaterThan(ChainBlock other, Duration time) {
    return timestamp.isAfter(other.timestamp.plus(time));
  }

  /** Anything longer than 40 bits is neither. */
  private static long heightOrDate(JsonNode quantity) {
    BigInteger value = Quantity.parse(quantity);
    if (value.bitLength() > 40) {
      throw UnreadableException.malformed("its number or date is out of range");
    }
    return value.longValue();
  }
}
