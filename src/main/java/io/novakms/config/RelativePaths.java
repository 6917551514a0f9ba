package io.novakms.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Says where relative paths lead, which depends on the node's or the server's directory. */
record RelativePaths(Sources config, SettingValues values) {
  /** The system properties in which Payara and WildFly say where they are installed. */
  private static final List<String> INSTALLATIONS =
      List.of("com.sun.aas.installRoot", "jboss.home.dir");

  /** Returns a line for the log about each relative path. */
  List<String> places() {
    return relative().map(setting -> setting.name() + " is " + absolute(setting)).toList();
  }

  /** Returns a fault for each relative path that leads into the server's installation. */
  List<ConfigError> faults() {
    return relative()
        .filter(setting -> isInServer(absolute(setting)))
        .map(
            setting ->
                new ConfigError(
                    setting.name(),
                    Optional.of(absolute(setting).toString()),
                    Optional.of(
                        "a relative path leads into the server's own directory, which an update of"
                            + " the server may replace"),
                    "an absolute path. Move the existing files there, or state their present place"))
        .toList();
  }

  private Stream<Setting<Path>> relative() {
    boolean hasKeystore = !values.find(Settings.IN_ENCLAVE).orElse(true);
    return Stream.of(Settings.KEYSTORE, Settings.DATA_DIR, Settings.AUDIT_LOG)
        .filter(setting -> hasKeystore || setting != Settings.KEYSTORE)
        .filter(setting -> values.find(setting).isPresent() && !isTypedAbsolute(setting));
  }

  private Path absolute(Setting<Path> setting) {
    return values.get(setting).toAbsolutePath().normalize();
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
