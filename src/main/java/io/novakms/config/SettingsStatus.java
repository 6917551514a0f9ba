package io.novakms.config;

import java.util.List;
import java.util.Optional;

/**
 * How the settings that an operator has set differ from those that the node runs with.
 *
 * @param problem why the latest change was refused
 * @param pendingRestart the names of the changed settings that take effect at the next start
 * @param overridden the names whose value in {@code node.env} a stronger source overrides
 * @param ignored the other names and lines that have no effect as they were written
 */
public record SettingsStatus(
    Optional<SettingsProblem> problem,
    List<String> pendingRestart,
    List<String> overridden,
    List<String> ignored) {
  /** The status of a node that runs with exactly what was set. */
  public static final SettingsStatus CURRENT =
      new SettingsStatus(Optional.empty(), List.of(), List.of(), List.of());

  /** Copies the lists. */
  public SettingsStatus {
    pendingRestart = List.copyOf(pendingRestart);
    overridden = List.copyOf(overridden);
    ignored = List.copyOf(ignored);
  }

  SettingsStatus with(SettingsProblem other) {
    return new SettingsStatus(Optional.of(other), pendingRestart, overridden, ignored);
  }
}
