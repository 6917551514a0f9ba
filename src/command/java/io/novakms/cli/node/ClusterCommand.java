package io.novakms.cli.node;

import io.novakms.cli.setup.ClusterTimingCommand;
import picocli.CommandLine.Command;

/** The group {@code nova-kms cluster}. */
@Command(
    name = "cluster",
    description = "Inspect all nodes together, and replace one safely.",
    subcommands = {
      ClusterStatusCommand.class,
      ClusterCheckCommand.class,
      ClusterTimingCommand.class,
      ReplaceCommand.class
    },
    footer = "  nova-kms cluster status --settings cluster.env")
public final class ClusterCommand {}
