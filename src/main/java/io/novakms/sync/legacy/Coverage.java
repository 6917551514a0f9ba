package io.novakms.sync.legacy;

import io.novakms.model.AppId;
import java.util.Set;

/**
 * Whether everything that a legacy member held, at some moment after this was asked for, is merged
 * here.
 *
 * @param kind whether it is
 * @param refused the apps of which this node refused a record of that member
 */
record Coverage(Kind kind, Set<AppId> refused) {
  /** The kinds. */
  enum Kind {
    /** All of it is here, but for what was refused. */
    COMPLETE,
    /** The member does not answer, or is closed, so that it takes no writes of apps. */
    SILENT,
    /** The member answers, and what it has could not be taken. */
    LACKING
  }

  /** The member does not answer. */
  static final Coverage SILENT = new Coverage(Kind.SILENT, Set.of());

  /** The member answers, and what it has could not be taken. */
  static final Coverage LACKING = new Coverage(Kind.LACKING, Set.of());

  /** Takes a copy. */
  Coverage {
    refused = Set.copyOf(refused);
  }

  /** Whether all that the member held of {@code app} is here. */
  boolean isComplete(AppId app) {
    return kind == Kind.COMPLETE && !refused.contains(app);
  }
}
