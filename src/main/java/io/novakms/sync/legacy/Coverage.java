package io.novakms.sync.legacy;

import io.novakms.model.AppId;
import java.util.Set;

/**
 * Whether everything that a legacy member held, at some moment after this was asked for, is merged
 * here.
 */
sealed interface Coverage {
  /**
   * All of it is here, but for what was refused.
   *
   * @param refused the apps of which this node refused a record of that member
   */
  record Complete(Set<AppId> refused) implements Coverage {}

  /** Why it is not. */
  enum Incomplete implements Coverage {
    /** The member does not answer, or is closed, so that it takes no writes of apps. */
    SILENT,
    /** The member answers, and what it has could not be taken. */
    LACKING
  }
}
