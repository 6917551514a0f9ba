package io.novakms.config;

import java.util.List;

/**
 * What a running node did about an edit of its settings.
 *
 * @param applied the live settings that have changed; empty if the edit was refused
 * @param warnings new hints at mistakes, such as a misspelled name
 */
public record SettingsUpdate(List<Change> applied, List<String> warnings) {
  /** The change of one live setting. Live settings are never secret. */
  public record Change(String name, String before, String after) {
    @Override
    public String toString() {
      return name + " changed from " + before + " to " + after;
    }
  }
}
