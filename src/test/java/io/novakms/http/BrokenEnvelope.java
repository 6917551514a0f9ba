package io.novakms.http;

import io.novakms.model.Hex;
import tools.jackson.databind.node.ObjectNode;

/** Ways to break an envelope, which apps and peers are refused for alike. */
enum BrokenEnvelope {
  WITHOUT_ITS_SENDER,
  WHOSE_SENDER_IS_NO_KEY,
  WITH_A_BIT_FLIPPED,
  UNDER_ANOTHER_NONCE;

  ObjectNode of(ObjectNode envelope) {
    return switch (this) {
      case WITHOUT_ITS_SENDER -> envelope.without("sender_tee_pubkey");
      case WHOSE_SENDER_IS_NO_KEY -> envelope.put("sender_tee_pubkey", "00");
      case WITH_A_BIT_FLIPPED -> flipped(envelope, "encrypted_data");
      case UNDER_ANOTHER_NONCE -> flipped(envelope, "nonce");
    };
  }

  private static ObjectNode flipped(ObjectNode envelope, String field) {
    byte[] bytes = Hex.decode(envelope.get(field).stringValue());
    bytes[bytes.length / 2] ^= 1;
    return envelope.put(field, Hex.encode(bytes));
  }
}
