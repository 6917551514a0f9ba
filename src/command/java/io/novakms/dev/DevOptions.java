package io.novakms.dev;

import static io.novakms.tool.Checks.require;

import io.novakms.crypto.MasterSecret;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What a development cluster starts with.
 *
 * @param port the node's port, followed by those of the registry and the apps; 0 for free ports
 * @param apps the number of apps
 * @param seed the text from which all keys are derived; empty for random keys
 * @param data the directory that keeps keys and values; empty to keep nothing
 * @param settings additional settings of the node
 * @param generations the number of generations of the master secret
 * @param listen the address of the node, the registry and the Capsule APIs
 */
public record DevOptions(
    int port,
    int apps,
    Optional<String> seed,
    Optional<Path> data,
    Map<String, String> settings,
    int generations,
    ListenAddress listen) {
  private static final int MAX_APPS = 100;
  private static final int MAX_PORT = 65_535;

  /**
   * Checks the ranges.
   *
   * @throws ToolException if a value is out of range
   */
  public DevOptions {
    require(apps >= 1 && apps <= MAX_APPS, "--apps must be from 1 to " + MAX_APPS);
    if (port < 0 || port > MAX_PORT - 1 - apps) {
      throw new ToolException("--port must be from 0 to " + (MAX_PORT - 1 - apps));
    }
    require(seed.filter(String::isBlank).isEmpty(), "--seed must not be empty");
    if (generations < 1 || generations > MasterSecret.MAX_GENERATION + 1) {
      throw new ToolException(
          "--generations must be from 1 to " + (MasterSecret.MAX_GENERATION + 1));
    }
    settings = Map.copyOf(settings);
  }

  /** Returns the port that is {@code offset} after the node's, or 0 for a free one. */
  int portAfter(int offset) {
    return port == 0 ? 0 : port + offset;
  }
}
