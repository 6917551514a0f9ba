package io.novakms.handover;

import io.novakms.crypto.Sha256;
import io.novakms.model.Word;
import java.nio.charset.StandardCharsets;

/** Who proves what it runs in a handover of the master secret (protocol, section 7). */
public enum HandoverRole implements Word {
  /** The node that asks for the secret. */
  REQUEST("NovaKMS:MasterSecret:1:"),
  /** The node that gives it. */
  ANSWER("NovaKMS:MasterSecretAnswer:1:");

  private final String purpose;

  HandoverRole(String purpose) {
    this.purpose = purpose;
  }

  /**
   * The nonce of this side's document. The request's signature covers a nonce that the giver takes
   * once, so a document is good for one handover.
   *
   * @param signature {@code x-kms-signature} of the request, as sent
   */
  public byte[] nonce(String signature) {
    return Sha256.of((purpose + signature).getBytes(StandardCharsets.UTF_8));
  }
}
