package io.novakms.cli.keys;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.Output;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The option that limits how long a signature stays valid. */
final class ValidityOption {
  /** A lower limit would refuse honest deadlines whenever a node's newest block is a little old. */
  private static final int MIN_SECONDS = 300;

  private static final int MAX_SECONDS = 31_622_400;

  @Option(
      names = "--valid-for",
      paramLabel = "SECONDS",
      description = "The furthest that a deadline may lie ahead. Default: 7200.")
  private int seconds = 7200;

  /** Returns the constraint on a deadline. */
  ObjectNode deadline() {
    require(
        seconds >= MIN_SECONDS && seconds <= MAX_SECONDS,
        "--valid-for must be from " + MIN_SECONDS + " to " + MAX_SECONDS + " seconds");
    return Output.object().put("max_seconds_ahead", seconds);
  }
}
