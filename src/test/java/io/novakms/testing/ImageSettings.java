package io.novakms.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Evaluates the {@code ARG} and {@code ENV} lines of the enclave's Dockerfile, without a build. */
public final class ImageSettings {
  private static final Pattern ASSIGNMENT = Pattern.compile(" (\\w+)(?:=(\\S*))?");
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{(\\w+)(?::\\+(\\w+))?}");

  private ImageSettings() {}

  /** Returns the least build arguments with which the build succeeds, in a map that can change. */
  public static Map<String, String> requiredArguments(TestCustodians custodians) {
    Map<String, String> arguments = new HashMap<>(custodians.asSettings());
    arguments.put("NOVA_APP_REGISTRY_ADDRESS", "0x" + "11".repeat(20));
    arguments.put("KMS_REGISTRY_ADDRESS", "0x" + "22".repeat(20));
    arguments.put("KMS_APP_ID", "49");
    arguments.put("NODE_URL", "https://a.example/hidden,https://b.example,https://c.example");
    arguments.put("CHAIN_CONFIRMATIONS", "0");
    arguments.put("KMS_OPERATORS", "0x" + "33".repeat(20));
    arguments.put("KMS_DATA_DIR", "none");
    return arguments;
  }

  /**
   * Returns the image's environment. Like Docker, it ignores an argument that is not declared.
   *
   * @param serverConfig the {@code server-config} of a release
   * @param arguments the values of {@code --build-arg}
   */
  public static Map<String, String> of(Path serverConfig, Map<String, String> arguments) {
    Map<String, String> declared = new HashMap<>();
    Map<String, String> environment = new HashMap<>();
    for (String line : lastStage(serverConfig).split("\n")) {
      for (MatchResult assignment : ASSIGNMENT.matcher(line).results().toList()) {
        String name = assignment.group(1);
        String value = assignment.group(2) == null ? "" : assignment.group(2);
        if (line.startsWith("ARG ")) {
          declared.put(name, arguments.getOrDefault(name, value));
        } else if (line.startsWith("ENV ")) {
          environment.put(name, REFERENCE.matcher(value).replaceAll(use -> expand(use, declared)));
        }
      }
    }
    return environment;
  }

  private static String expand(MatchResult reference, Map<String, String> declared) {
    String value = declared.getOrDefault(reference.group(1), "");
    String alternative = reference.group(2);
    return Matcher.quoteReplacement(value.isEmpty() || alternative == null ? value : alternative);
  }

  private static String lastStage(Path serverConfig) {
    try {
      String text = Files.readString(serverConfig.resolve("enclave/Dockerfile"));
      return text.substring(text.lastIndexOf("\nFROM ")).replace("\\\n", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
