package io.novakms.sync;

import io.novakms.peer.Transfers;
import io.novakms.store.BatchLimit;
import io.novakms.store.DataRecord;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * The lengths of {@code /sync} bodies. Legacy nodes have the same limit, so what is sent stays
 * below it: a stored value doubles as hex in its record, and the body doubles again as hex in its
 * envelope.
 */
public final class Payload {
  /**
   * The maximum size of a body that a native node takes at {@code POST /sync}, whatever its
   * settings.
   */
  public static final long MAX_NATIVE_BYTES = 2 << 20;

  /**
   * How long the inner body of an ordinary batch becomes at most, whatever the limit of a payload
   * allows: several of them are in memory at once, each in several forms, and larger ones are no
   * faster.
   */
  static final long BATCH_BYTES = 1 << 20;

  private static final long MAX_TEE_BODY_BYTES = 10 << 20;

  /** Everything in an envelope but the ciphertext of the body: keys, nonce, names, tag. */
  private static final long ENVELOPE_BYTES = 1024;

  /** Everything in a body but its records: type, wallet, cursor, counts, names. */
  private static final long BODY_BYTES = 1024;

  /** Names, numbers and punctuation of a record, and the name of its app, which may be its own. */
  private static final int RECORD_BYTES = 256;

  /** A wallet, the largest counter, quotes, colon and comma. */
  private static final int CLOCK_ENTRY_BYTES = 66;

  /** How many nodes have written a key, for the most part. */
  private static final int USUAL_CLOCK = 8;

  private static final int ESCAPED = 6;

  /** Two quotes or brackets, and a separator. */
  private static final int PUNCTUATION_BYTES = 3;

  private static final int LONG_DIGITS = 20;

  private Payload() {}

  /** How many bytes of records fit into a body whose envelope has {@code maxPayloadBytes}. */
  public static long room(long maxPayloadBytes) {
    return Math.max(0, (maxPayloadBytes - ENVELOPE_BYTES) / 2 - BODY_BYTES);
  }

  /**
   * How long an envelope may be that is sealed in one piece and opened in one: in an enclave no
   * longer than a body of the Capsule API, which holds its ciphertext as hex as the envelope does.
   */
  public static long onePiece(long maxPayloadBytes, boolean inEnclave) {
    return inEnclave ? Math.min(maxPayloadBytes, MAX_TEE_BODY_BYTES) : maxPayloadBytes;
  }

  /** How long an envelope becomes whose body has {@code recordBytes} of records, at most. */
  public static long sentBytes(long recordBytes) {
    return 2 * (recordBytes + BODY_BYTES) + ENVELOPE_BYTES;
  }

  /**
   * The longest stored value that a node takes whose {@code /sync} takes {@code maxPayloadBytes}.
   *
   * @param key its key
   */
  public static long longestValue(long maxPayloadBytes, String key) {
    long clock = (long) CLOCK_ENTRY_BYTES * USUAL_CLOCK;
    return Math.max(0, room(maxPayloadBytes) - RECORD_BYTES - clock - quotedBytes(key)) / 2;
  }

  /** A limit for one batch or page. */
  public static BatchLimit batch(int records, long maxPayloadBytes) {
    return new BatchLimit(records, batchBytes(maxPayloadBytes), Payload::maxBytes);
  }

  /** Returns how many bytes the entries of one batch or page may take together. */
  public static long batchBytes(long maxPayloadBytes) {
    return Math.min(BATCH_BYTES, room(maxPayloadBytes));
  }

  /** Returns whether so many bytes of a body, in which values are hex, make a bulk transfer. */
  public static boolean isBulk(long bodyBytes) {
    return bodyBytes > 2L * Transfers.BULK_BYTES;
  }

  /** Returns an upper bound of the bytes that {@code json} takes in a body. */
  public static long jsonBytes(JsonNode json) {
    if (json.isValueNode()) {
      return PUNCTUATION_BYTES
          + (json.isString() ? quotedBytes(json.stringValue(null)) : LONG_DIGITS);
    }
    long bytes = PUNCTUATION_BYTES;
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      bytes += PUNCTUATION_BYTES + quotedBytes(field.getKey());
    }
    for (JsonNode value : json) {
      bytes += jsonBytes(value);
    }
    return bytes;
  }

  /** What {@code record} takes in a body, in bytes; rather a little more. */
  public static long maxBytes(DataRecord record) {
    return RECORD_BYTES
        + 2L * record.ciphertextBytes()
        + (long) CLOCK_ENTRY_BYTES * record.version().size()
        + quotedBytes(record.key());
  }

  private static long quotedBytes(String text) {
    long bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ') {
        bytes += ESCAPED;
      } else if (c < 0x80) {
        bytes += c == '"' || c == '\\' ? 2 : 1;
      } else {
        bytes += c < 0x800 ? 2 : 3;
      }
    }
    return bytes;
  }
}
