package io.novakms.cli.node;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import io.novakms.cli.Wait;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.Instance;
import io.novakms.registry.rpc.ChainException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms cluster replace}. */
@Command(
    name = "replace",
    description =
        "Guide the replacement of one node so that no write fails. It prints each step when it is"
            + " safe, and waits until you have done it. It changes nothing itself.",
    footer =
        "  nova-kms cluster replace 0x70997970c51812dc3a010c7d01b50e0d17dc79c8"
            + " --with https://kms-4.example.org")
final class ReplaceCommand extends Subcommand {
  private static final Duration POLL = Duration.ofSeconds(2);

  @Parameters(paramLabel = "WALLET", description = "The wallet of the node to replace.")
  private Wallet old;

  @Option(
      names = "--with",
      required = true,
      paramLabel = "URL",
      description = "Where the new node will serve. It may be the old node's URL.")
  private URI url;

  @Option(
      names = "--wait",
      paramLabel = "MINUTES",
      description = "How long to keep guiding. With 0, print the next step and exit. Default: 60.")
  private int minutes = 60;

  @Mixin private ClusterOptions cluster;

  @Override
  protected ExitCode run() {
    requireEverRegistered();
    long deadline = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
    Replacement.Step shown = null;
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      while (true) {
        Replacement.Step step = next(nodes);
        if (step.isDone() || System.nanoTime() - deadline >= 0) {
          ObjectNode json = Output.object().put("step", step.name()).put("text", step.text());
          output().result(json, step.text());
          return ExitCode.okIf(step.isDone());
        }
        if (!step.equals(shown)) {
          progress(step.text());
          shown = step;
        }
        Wait.sleep(POLL);
      }
    }
  }

  private Replacement.Step next(ClusterNodes nodes) {
    URI base = MemberReport.baseOf(url);
    try {
      ClusterView view = ClusterView.read(nodes);
      Optional<Wallet> atUrl = MemberReport.ask(old, base, nodes.transport()).answeredBy();
      return new Replacement(old, base.toString()).next(view, atUrl);
    } catch (ChainException e) {
      return new Replacement.Step("wait", "Waiting for the chain: " + e.getMessage());
    }
  }

  /** A mistyped wallet would otherwise look like a record that has already been removed. */
  private void requireEverRegistered() {
    Optional<AppId> app =
        cluster.readContracts(contracts -> contracts.instance(old)).map(Instance::appId);
    require(
        app.isPresent() && app.get().equals(cluster.settings().app()),
        old + " was never a node of this cluster. See 'nova-kms cluster status'");
  }
}
