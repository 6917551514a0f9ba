package io.novakms.crypto;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.TeePublicKey;

/** A master secret or a share that only one receiver can open, in the hybrid or the former form. */
public sealed interface Sealed permits HybridBox, SealedSecret {
  /** Returns the P-384 key that the sender made for this one sealing. */
  TeePublicKey ephemeralPublicKey();

  /** Returns the encrypted bytes and their tag. */
  byte[] ciphertext();

  /** Returns the JSON form. */
  ObjectNode toJson();
}
