package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.spi.ConfigSource;

/** Decides whether a starting node takes settings from the file in {@code KMS_NODE_DIR}. */
final class NodeFileChoice {
  private NodeFileChoice() {}

  /**
   * Returns {@code server} with the node's file, if {@code KMS_NODE_DIR} names one. An enclave
   * ignores the file, because the file is not measured.
   *
   * @throws ConfigException if the file can't be used. The node must not start with defaults
   *     instead, which would create new keys
   */
  static Sources addTo(Sources server) {
    SettingReader reader = new SettingReader(server, new Profiles(server));
    SettingValues values = reader.read(List.of(Settings.NODE_DIR));
    boolean overrides = server.raw(NodeFile.OVERRIDES_ENVIRONMENT, List.of()).isPresent();
    if (!overrides && isDeclaredEnclave(server)) {
      return server;
    }
    if (!reader.faults().isEmpty()) {
      throw new ConfigException(reader.faults());
    }
    Optional<Path> directory = values.find(Settings.NODE_DIR).map(NodeFileChoice::absolute);
    if (directory.isEmpty()) {
      return server;
    }
    try {
      NodeFile file = NodeFile.read(directory.get(), overrides);
      Sources all = server.with(file);
      // The command "nova-kms server" has always accepted any file as the node's environment.
      require(overrides || !file.getPropertyNames().isEmpty(), file.getName() + " is empty");
      return overrides || !isEnclave(all) ? all : server;
    } catch (InvalidValueException e) {
      throw new ConfigException(List.of(fault(values, e.getMessage())));
    }
  }

  /** Returns why the directory that {@code values} name is not among {@code sources}. */
  static Optional<String> whyIgnored(Sources sources, SettingValues values) {
    return values
        .find(Settings.NODE_DIR)
        .filter(directory -> sources.file().isEmpty())
        .map(directory -> "its node.env is read only if IN_ENCLAVE is `false`");
  }

  /** Returns the fault that the directory named in {@code values} can't be used. */
  static ConfigError fault(SettingValues values, String cause) {
    String text = values.raw(Settings.NODE_DIR).orElseThrow().text();
    return Settings.NODE_DIR.fault(NodeFile.DIRECTORY, text, new InvalidValueException(cause));
  }

  /** Drops each {@code .}, but keeps {@code ..}, whose meaning depends on symbolic links. */
  private static Path absolute(Path directory) {
    Path path = directory.toAbsolutePath();
    return path.toString().contains("..") ? path : path.normalize();
  }

  /** Returns whether the operator, and not merely the default, says that this is an enclave. */
  private static boolean isDeclaredEnclave(Sources server) {
    return isEnclave(server)
        && server
            .sourceOf(Settings.IN_ENCLAVE.name(), new Profiles(server).names())
            .filter(source -> source.getOrdinal() > ConfigSource.DEFAULT_ORDINAL)
            .isPresent();
  }

  /** An invalid value counts as no enclave, so that the start fails with that fault alone. */
  private static boolean isEnclave(Sources sources) {
    return new SettingReader(sources, new Profiles(sources))
        .read(List.of(Settings.IN_ENCLAVE))
        .find(Settings.IN_ENCLAVE)
        .orElse(false);
  }
}
