package io.novakms.secret.custody;

import io.novakms.model.Word;

/** The purpose of a share. */
public enum Purpose implements Word {
  /** The node has lost the master secret, and recovers it from the shares. */
  RECOVER,
  /** The node has the secret, and checks whether the shares make it. */
  REHEARSE
}
