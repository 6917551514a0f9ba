package io.novakms.metrics;

import io.novakms.model.Word;

/** The kinds of operations that a batch can contain. */
public enum BatchOperation implements Word {
  DERIVE,
  GET,
  PUT,
  DELETE,
  PUBLIC_KEY,
  SIGN,
  MESSAGE_KEY
}
