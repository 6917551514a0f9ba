package io.novakms.metrics;

/** An operation of an app's admin on secrets. */
public enum SecretOperation {
  /** A secret was stored. */
  SET,
  /** A secret was deleted. */
  DELETE,
  /** A page of the list was returned. */
  LIST
}
