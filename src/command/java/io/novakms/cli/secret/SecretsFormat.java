package io.novakms.cli.secret;

import io.novakms.model.SecretName;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The formats of {@code NAME=value} lines that {@code secret import} reads besides JSON. */
enum SecretsFormat {
  ENV,
  PROPERTIES;

  /**
   * Reads a file as JSON if it begins like that, and otherwise in the format that {@code given} or
   * its name states. Without either it must be {@code .env}, and show no sign of another format.
   *
   * @param ambiguities is told of each value that may not be what its author meant
   * @throws ToolException if the file is invalid, or of another format
   */
  static Map<SecretName, String> read(
      Path name, Optional<SecretsFormat> given, byte[] content, Consumer<String> ambiguities) {
    return JsonSecrets.parse(content)
        .or(() -> given.or(() -> of(name)).map(format -> format.parse(content, ambiguities)))
        .orElseGet(() -> DotEnv.parseIfUnmistakable(content, ambiguities));
  }

  private Map<SecretName, String> parse(byte[] content, Consumer<String> ambiguities) {
    return this == ENV
        ? DotEnv.parse(content, ambiguities)
        : PropertiesFile.parse(content, ambiguities);
  }

  /** Looks for the last known part, because of names like .env.local and app.properties.txt. */
  private static Optional<SecretsFormat> of(Path file) {
    String[] parts = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT).split("\\.");
    for (int i = parts.length - 1; i > 0; i--) {
      if (parts[i].matches("env|properties")) {
        return Optional.of(parts[i].equals("env") ? ENV : PROPERTIES);
      }
      if (parts[i].matches("yaml|yml|toml|ini")) {
        throw new ToolException(
            "A ."
                + parts[i]
                + " file has other quotes, escapes and comments than .env. "
                + LookAlikes.CONVERT
                + ". If it really is .env, pass --format env. Nothing was stored");
      }
    }
    return Optional.empty();
  }
}
