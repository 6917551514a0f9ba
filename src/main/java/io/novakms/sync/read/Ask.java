package io.novakms.sync.read;

import io.novakms.message.ReadRequest;
import io.novakms.store.DataRecord;
import java.util.Optional;

/**
 * One question on its way to a member.
 *
 * @param brought a record that the member lacks
 * @param bytes about how much the question and its answer carry
 */
record Ask(ReadRequest.Question question, Optional<DataRecord> brought, int bytes) {
  /** A question that carries more travels apart from the others, so that it delays none of them. */
  static final int MAX_SMALL_BYTES = 12 << 10;

  /** Maximum size of a message with large questions, beyond its first one. */
  static final int MAX_BULK_BYTES = 1 << 20;

  boolean isBulk() {
    return bytes > MAX_SMALL_BYTES;
  }
}
