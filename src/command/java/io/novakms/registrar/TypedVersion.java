package io.novakms.registrar;

import io.novakms.config.TypedText;
import io.novakms.model.AppId;
import io.novakms.registry.AppRecord;
import io.novakms.registry.VersionListing;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;

/** Finds the version that {@code --version} means. A number is an id, and other text a name. */
final class TypedVersion {
  private TypedVersion() {}

  /**
   * Returns the version of {@code app} that the user typed.
   *
   * @throws ToolException if no version matches, or several do
   */
  static VersionListing find(OwnedContracts contracts, AppRecord app, String typed) {
    String text = TypedText.stripped(typed);
    AppId id = app.id();
    if (text.matches("[0-9]{1,18}")) {
      BigInteger number = new BigInteger(text);
      if (number.signum() == 0 || number.compareTo(app.latestVersionId()) > 0) {
        throw missing(id, "with the id " + number);
      }
      return contracts.version(id, number);
    }
    List<VersionListing> named =
        contracts.versions(app).stream().filter(version -> version.name().equals(text)).toList();
    String called = "called '" + Terminal.shown(text) + "'";
    if (named.isEmpty()) {
      throw missing(id, called);
    }
    if (named.size() > 1) {
      String ids = named.stream().map(one -> one.id().toString()).collect(Collectors.joining(", "));
      throw new ToolException(
          "App " + id + " has several versions " + called + ". Name one by its id: " + ids);
    }
    return named.get(0);
  }

  private static ToolException missing(AppId app, String which) {
    return new ToolException(
        "App %s has no version %s. `registry apps --app %s` lists its versions"
            .formatted(app, which, app));
  }
}
