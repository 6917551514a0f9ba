package io.novakms.cli.app;

import io.novakms.cli.Output;
import java.util.Optional;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The option of the commands that read values, which says what the nodes must confirm. */
final class ReadOptions {
  @Option(
      names = "--consistent",
      negatable = true,
      description =
          "By default, a majority of the nodes confirms the result if the cluster supports that."
              + " --consistent fails if it does not. --no-consistent takes one node's own copy,"
              + " which may be outdated.")
  private Boolean consistent;

  /** Returns the user's choice; empty for the default. */
  Optional<Boolean> consistent() {
    return Optional.ofNullable(consistent);
  }

  /** Returns the entry of a batch that reads {@code key}. */
  ObjectNode entry(String key) {
    ObjectNode get = Output.object().put("op", "get").put("key", key);
    consistent().ifPresent(isConsistent -> get.put(isConsistent ? "consistent" : "local", true));
    return get;
  }

  /** Returns the end of a read's query. */
  String query() {
    return consistent().map(value -> "&consistent=" + value).orElse("");
  }
}
