package io.novakms.node;

import io.novakms.model.Word;

/** The steps of a tick, in their order. */
public enum Step implements Word {
  /** Read the chain; find the members. */
  DISCOVER,
  /** Compare the registered key with the TEE's. */
  VERIFY_SELF,
  /** Bring the master secret and the chain's hash together. */
  CHECK_SECRET,
  /** Open the gate, with the data at hand. */
  OPEN_GATE,
  /** Push changes to peers. */
  PUSH
}
