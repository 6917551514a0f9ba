package io.novakms.disk;

import java.util.Optional;

/**
 * The condition of a node's disk at one moment.
 *
 * @param cause a clause that names the file and the system's error, if they are known. It is
 *     public, so it has no path
 */
public record DiskStatus(DiskState state, Optional<String> cause) {
  /** The status of a disk without any known fault. */
  public static final DiskStatus WORKING = new DiskStatus(DiskState.WORKING, Optional.empty());

  /** Returns whether an operation hangs. */
  public boolean isStalled() {
    return state == DiskState.STALLED;
  }
}
