package io.novakms.crypto;

import io.novakms.model.TeePublicKey;
import tools.jackson.databind.node.ObjectNode;

/** A master secret or a share that only one receiver can open, in the hybrid or the former form. */
public sealed interface Sealed permits HybridBox, SealedSecret {
  /** Returns the P-384 key that the sender made for this one sealing. */
  TeePublicKey ephemeralPublicKey();

  /** Returns the encrypted bytes and their tag. */
  byte[] ciphertext();

  /** Returns the JSON form. */
  ObjectNode toJson();
}
