package io.novakms.client;

/**
 * Whether a client calls nodes through channels, whose keys depend on ML-KEM-1024 as well as P-384.
 * A recording of the former envelopes can be read once P-384 is broken.
 *
 * @see Nodes#withPostQuantum
 */
public enum PostQuantum {
  /** Uses envelopes with a node that offers no channel. Native nodes need this. */
  PREFER,
  /**
   * Uses only channels, which also protects against a front that feigns a native node. Calls throw
   * {@link NovaKmsException.Refused} if no node offers them. This is the default.
   */
  REQUIRE,
  /** Uses only envelopes, for a proxy that blocks channels. */
  OFF
}
