package io.novakms.usage;

import io.novakms.model.AppId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The use of keys as all members know it.
 *
 * @param apps the apps with any noted use, in the order of their ids
 * @param coverage empty if it is unknown
 * @param unknown the reasons why use may be missing up to now, as sentences
 */
public record UseReport(
    SortedMap<AppId, AppUse> apps, Optional<Coverage> coverage, List<String> unknown) {
  /** Returns the time since which the report has every use; empty if there is no such time. */
  public Optional<Long> completeSinceMs() {
    return coverage.filter(known -> unknown.isEmpty()).map(Coverage::completeSinceMs);
  }

  /** Returns the use of {@code app}, which may be empty. */
  public AppUse of(AppId app) {
    return apps.getOrDefault(app, new AppUse());
  }

  /**
   * Returns whether {@code app} has issued a grant called {@code name}; empty if that is unknown.
   */
  public Optional<Boolean> hasGrant(AppId app, String name) {
    AppUse use = of(app);
    if (use.names.keySet().stream()
        .anyMatch(used -> used.kind().isGrant() && used.name().equals(name))) {
      return Optional.of(true);
    }
    boolean hasNoGap = completeSinceMs().filter(ms -> ms <= coverage.get().sinceMs()).isPresent();
    boolean isCut = use.cuts.containsKey(UsedName.Kind.ISSUED_GRANT);
    return hasNoGap && !isCut ? Optional.of(false) : Optional.empty();
  }
}
