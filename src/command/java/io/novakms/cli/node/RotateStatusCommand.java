package io.novakms.cli.node;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import io.novakms.model.SecretHash;
import io.novakms.registry.ChainSnapshot;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms rotate status}. */
@Command(
    name = "status",
    description =
        "Show each member's generation, rotation and journal. Succeeds if all members agree, and"
            + " either no rotation is under way or one is prepared. Needs no wallet.",
    footer = "  nova-kms rotate status --settings cluster.env")
final class RotateStatusCommand extends Subcommand {
  private static final String ORIGIN =
      "The origin (KMS_SECRET_ORIGIN) has the hash %s. After a rotation that follows a weak image or"
          + " a compromise, use the chain's hash instead.";

  @Mixin private ClusterOptions cluster;

  /** The state of the whole cluster. */
  private enum Phase {
    NONE("No rotation is under way, and no member has a journal left to rewrite."),
    PREPARED("A rotation is prepared. Run 'nova-kms rotate commit' or 'nova-kms rotate abort'."),
    PARTLY_PREPARED(
        "Not all members have prepared the same rotation. Run 'nova-kms rotate prepare' again, or"
            + " 'nova-kms rotate abort'."),
    COMMITTING(
        "The chain has no hash. The nodes are closed until one of them has set it, which they do by themselves, after a restart within two minutes."),
    UNFINISHED("Not all members are known to be up to date:");

    private final String text;

    Phase(String text) {
      this.text = text;
    }
  }

  @Override
  protected ExitCode run() {
    ChainSnapshot chain;
    RotationView view;
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      chain = nodes.read();
      view = new RotationView(ClusterView.of(chain, nodes).members());
    }
    Optional<String> hash = chain.masterSecretHash().map(SecretHash::toString);
    List<String> unfinished =
        view.members().isEmpty()
            ? List.of("the registry lists no member")
            : view.unfinished(view.generation().orElse(0));
    Phase phase = phase(hash.isPresent(), view.pending(), unfinished);
    ObjectNode json =
        Output.object()
            .put("phase", phase.name().toLowerCase(Locale.ROOT))
            .put("generation", view.generation().orElse(null))
            .put("hash", hash.orElse(null))
            .put("origin", view.origin().orElse(null));
    json.set("members", view.json());
    unfinished.forEach(json.putArray("unfinished")::add);
    List<String> lines = Output.aligned(view.rows());
    lines.add("");
    hash.ifPresent(known -> lines.add("The chain has the hash " + known + "."));
    view.origin().map(ORIGIN::formatted).ifPresent(lines::add);
    view.notes(hash).forEach(note -> lines.add(note + "."));
    lines.addAll(Output.listing(phase.text, unfinished));
    output().result(json, lines);
    return ExitCode.okIf(phase == Phase.NONE || phase == Phase.PREPARED);
  }

  private static Phase phase(boolean hasHash, List<String> pending, List<String> unfinished) {
    if (!hasHash) {
      return Phase.COMMITTING;
    }
    if (!unfinished.isEmpty()) {
      return Phase.UNFINISHED;
    }
    if (pending.equals(List.of(""))) {
      return Phase.NONE;
    }
    return pending.size() == 1 && pending.get(0).startsWith("prepared")
        ? Phase.PREPARED
        : Phase.PARTLY_PREPARED;
  }
}
