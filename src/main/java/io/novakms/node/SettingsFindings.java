package io.novakms.node;

import io.novakms.config.SettingsStatus;
import java.util.List;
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
    return names(status.pendingRestart())
        .map(
            names ->
                Finding.warning(
                    "restart_needed",
                    "These changed settings need a restart: " + names + ".",
                    "The node runs with their former values.",
                    "Drain and restart the node, or undo the change. If configure.sh has set up"
                        + " the server's ports, TLS or heap, run it again to change them."));
  }

  static Optional<Finding> overridden(SettingsStatus status) {
    return names(status.overridden())
        .map(
            names ->
                Finding.warning(
                    "settings_overridden",
                    "The environment or a system property overrides node.env for: " + names + ".",
                    "Edits of those lines have no effect.",
                    "Remove each setting from one of the two places. A change of the environment"
                        + " needs a restart."));
  }

  static Optional<Finding> ignored(SettingsStatus status) {
    int more = status.ignored().size() - MAX_IGNORED;
    return names(status.ignored().stream().limit(MAX_IGNORED).toList())
        .map(names -> more > 0 ? names + ", and " + more + " more" : names)
        .map(
            names ->
                Finding.warning(
                    "settings_ignored",
                    "These settings do not take effect as they were written: " + names + ".",
                    "The node may run with other values than you intended.",
                    "Correct a misspelled name, and set each setting in one place only. The node's log gives each cause."));
  }

  private static Optional<String> names(List<String> names) {
    return names.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", names));
  }
}
