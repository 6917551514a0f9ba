package io.novakms.disk;

import java.io.IOException;

/**
 * The operating system does not let this process use the directory or a file in it. The message
 * says whose it is, or which operation the volume refuses, and what to do.
 */
public final class DiskAccessException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates the failure; {@code cause} may be null. */
  public DiskAccessException(String message, IOException cause) {
    super(message, cause);
  }
}
