package io.novakms.tee;

/** Where a node's keys come from, which explains why the registry may not know its wallet. */
public enum KeyOrigin {
  /** A key store that existed when the node started. */
  EXISTING_KEY_STORE,
  /** A key store that the node created at this start, because it found none. */
  NEW_KEY_STORE,
  /** An enclave, which has new keys at every start. */
  ENCLAVE
}
