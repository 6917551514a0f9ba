package io.novakms.disk;

import io.novakms.model.KmsException;

/**
 * The disk has not answered in time. This is not an {@code IOException}, so that no caller takes an
 * unknown file for a missing or damaged one.
 */
public final class DiskStalledException extends KmsException {
  private static final long serialVersionUID = 1L;

  DiskStalledException(String cause) {
    super(Kind.UNAVAILABLE, "this node's disk does not respond: " + cause + ". Check the volume");
  }
}
