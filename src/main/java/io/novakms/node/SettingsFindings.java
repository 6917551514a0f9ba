package io.novakms.node;

import io.novakms.config.SettingsStatus;
import java.util.Optional;

/** The findings about settings that are set but not in effect. They show no value. */
final class SettingsFindings {
  private static final int MAX_IGNORED = 10;

  private SettingsFindings() {}

  static Optional<Finding> refused(SettingsStatus status) {
    return status
        .problem()
        .map(
            problem ->
                Finding.warning(
                    "settings_refused",
                    "The node keeps its former settings: " + problem.summary() + ".",
                    "No edit of the settings takes effect, and the next start may fail.",
                    "Correct that. The node then reads its settings without a restart."));
  }

  static Optional<Finding> pendingRestart(SettingsStatus status) {
    String names = String.join(", ", status.pendingRestart());
    return Finding.warning(
            "restart_needed",
            "These changed settings need a restart: " + names + ".",
            "The node runs with their former values.",
            "Drain and restart the node, or undo the change. If configure.sh has set up"
                + " the server's ports, TLS or heap, run it again to change them.")
        .onlyIf(!names.isEmpty());
  }

  static Optional<Finding> overridden(SettingsStatus status) {
    String names = String.join(", ", status.overridden());
    return Finding.warning(
            "settings_overridden",
            "The environment or a system property overrides node.env for: " + names + ".",
            "Edits of those lines have no effect.",
            "Remove each setting from one of the two places. A change of the environment"
                + " needs a restart.")
        .onlyIf(!names.isEmpty());
  }

  static Optional<Finding> ignored(SettingsStatus status) {
    int more = status.ignored().size() - MAX_IGNORED;
    String first = String.join(", ", status.ignored().stream().limit(MAX_IGNORED).toList());
    String names = more > 0 ? first + ", and " + more + " more" : first;
    return Finding.warning(
            "settings_ignored",
            "These settings do not take effect as they were written: " + names + ".",
            "The node may run with other values than you intended.",
            "Correct a misspelled name, and set each setting in one place only. The node's log gives each cause.")
        .onlyIf(!status.ignored().isEmpty());
  }
}
