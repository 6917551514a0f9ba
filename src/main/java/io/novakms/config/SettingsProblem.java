package io.novakms.config;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The reason why a running node keeps its former settings.
 *
 * @param summary the cause without values or paths, so that anyone may see it
 * @param detail the cause for the node's log; it contains no secret either
 */
public record SettingsProblem(String summary, String detail) {
  /** Returns the problem of invalid settings. */
  static SettingsProblem of(List<ConfigError> faults) {
    return new SettingsProblem(
        faults.stream().map(SettingsProblem::withoutValue).collect(Collectors.joining("; ")),
        faults.stream().map(ConfigError::toString).collect(Collectors.joining("\n- ", "\n- ", "")));
  }

  /** Returns a problem of the node's file, whose {@code cause} names no value and no path. */
  static SettingsProblem ofFile(String cause) {
    return new SettingsProblem(cause, cause);
  }

  private static String withoutValue(ConfigError fault) {
    String invalid = " is not valid (allowed: " + fault.allowed() + ")";
    return fault.setting() + (fault.shown().isPresent() ? invalid : " is not set");
  }
}
