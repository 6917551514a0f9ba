package io.novakms.tool;

import io.novakms.model.AppId;
import io.novakms.registry.AppListing;
import io.novakms.registry.AppRecord;

/**
 * One app of the registry, as the commands list it.
 *
 * @param state its id, status and number of versions
 * @param listing its owner, contract and name
 */
public record AppEntry(AppRecord state, AppListing listing) {
  static AppEntry translate(String hex) {
    return new AppEntry(AppRecord.translate(hex), AppListing.translate(hex));
  }

  /** Returns the app's id. */
  public AppId id() {
    return state.id();
  }
}
