package io.novakms.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Says where relative paths lead, which depends on the node's or the server's directory. */
final class RelativePaths {
  /** The system properties in which Payara and WildFly say where they are installed. */
  private static final List<String> INSTALLATIONS =
      List.of("com.sun.aas.installRoot", "jboss.home.dir");

  private final Sources config;
  private final SettingValues values;

  RelativePaths(Sources config, SettingValues values) {
    this.config = config;
    this.values = values;
  }

  /**
   * Adds a line for each relative path to {@code lines}, or to {@code warnings} where it is lost.
   */
  void describe(List<String> lines, List<String> warnings) {
    if (!values.get(Settings.IN_ENCLAVE)) {
      describe(Settings.KEYSTORE, lines, warnings);
    }
    describe(Settings.DATA_DIR, lines, warnings);
    describe(Settings.AUDIT_LOG, lines, warnings);
  }

  private void describe(Setting<Path> setting, List<String> lines, List<String> warnings) {
    Optional<Path> relative = values.find(setting).filter(path -> !isTypedAbsolute(setting));
    if (relative.isEmpty()) {
      return;
    }
    Path path = relative.get().toAbsolutePath().normalize();
    String place = setting.name() + " is " + path;
    if (isInServer(path)) {
      warnings.add(
          place
              + ", in the server's own directory, which an update of the server may replace: stop the"
              + " node, move it elsewhere, and set "
              + setting.name()
              + " to its absolute path");
    } else {
      lines.add(place);
    }
  }

  private boolean isTypedAbsolute(Setting<Path> setting) {
    return setting.type().parse(values.raw(setting).orElseThrow().text()).isAbsolute();
  }

  private boolean isInServer(Path path) {
    return INSTALLATIONS.stream()
        .map(name -> config.raw(name, List.of()).filter(home -> !home.isEmpty()))
        .flatMap(Optional::stream)
        .anyMatch(home -> path.startsWith(Path.of(home).toAbsolutePath().normalize()));
  }
}
