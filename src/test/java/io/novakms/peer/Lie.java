package io.novakms.peer;

/** What a {@link PeerServer} may do instead of what the protocol says. */
public enum Lie {
  /** Hands out another master secret than the cluster's, in perfect form. */
  WRONG_SECRET,
  /** Seals the secret for another key than the request's. */
  SEALED_FOR_ANOTHER,
  /** Gives an answer in perfect form that has nothing in it. */
  EMPTY_ANSWER,
  /** Gives an answer in perfect form that is a JSON array. */
  ARRAY_ANSWER,
  /** Puts no signature on its answer. */
  UNSIGNED,
  /** Puts a text on its answer that is no signature. */
  BROKEN_SIGNATURE,
  /** Has a stranger sign its answer. */
  OTHERS_SIGNATURE,
  /** Signs something else than the caller's signature. */
  SIGNATURE_OF_SOMETHING_ELSE,
  /** Has a stranger seal its answer, under the stranger's name. */
  OTHERS_ENVELOPE,
  /** Has a stranger seal its answer, under its own name. */
  FORGED_ENVELOPE,
  /** Flips one bit of its answer's ciphertext. */
  FLIPPED_BIT,
  /** Answers without an envelope. */
  PLAINTEXT,
  /** Sends the envelope of its first answer again, with a signature for the request at hand. */
  OLD_ENVELOPE,
  /** Sends its first answer again, signature and all. */
  OLD_ANSWER,
  /** Sends bytes that are no JSON, with a signature for the request at hand. */
  GARBAGE,
  /** Sends arrays in arrays in arrays, with a signature for the request at hand. */
  DEEP_JSON,
  /** Sends 100 MB, with a signature for the request at hand. */
  HUGE,
  /** Sends 100 MB, without a signature. */
  HUGE_UNSIGNED,
  /** Sends a byte now and then, and never ends, with a signature for the request at hand. */
  DRIP,
  /** Refuses every nonce that it sent along with an answer. */
  STALE_NEXT_NONCE,
  /** Hands out nonces that are none. */
  BROKEN_NONCE,
  /** Refuses whatever it is asked. */
  REFUSAL,
  /** Never answers any request. */
  SILENCE,
  /** Closes every connection without an answer. */
  HANG_UP,
  /** Sends every caller elsewhere. */
  REDIRECT,
  /** Answers everything with status 500 and a stack trace. */
  STACK_TRACE;

  /** Whether it lies on every route, and not on {@code /nonce} or {@code /sync} only. */
  boolean onEveryRoute() {
    return this == SILENCE || this == HANG_UP || this == REDIRECT || this == STACK_TRACE;
  }
}
