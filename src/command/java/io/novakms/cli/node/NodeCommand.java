package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.secret.SecretChoice;
import io.novakms.trust.LossRemedies;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The group {@code nova-kms node}, and its subcommands that are one call each. */
@Command(
    name = "node",
    description = "Inspect and control one running node, over HTTP or JMX.",
    subcommands = {
      StatusCommand.class,
      NodeCommand.Drain.class,
      NodeCommand.Resume.class,
      NodeCommand.Push.class,
      NodeCommand.Pull.class,
      NodeCommand.Tick.class,
      NodeCommand.Lost.class,
      BackupCommand.class,
      RestoreCommand.class,
      NodeCommand.ReadOlderJournal.class,
      NodeCommand.UseSecret.class,
      AppsCommand.class,
      DeleteAppDataCommand.class,
      AcceptAppCommand.class,
      NodeCommand.Readmit.class
    },
    footer = {
      "  nova-kms node status --dir node-1",
      "  nova-kms node drain --node https://kms-1.example.org --key operator.json"
    })
public final class NodeCommand {
  @Command(
      name = "drain",
      description =
          "Stop serving apps, and push all pending changes. Succeeds if every member has them.",
      footer = "  nova-kms node drain --dir node-1 --seconds 120")
  static final class Drain extends NodeSubcommand {
    @Option(
        names = "--seconds",
        paramLabel = "N",
        description = "The time limit, up to 300. Default: 60.")
    private int seconds = 60;

    @Override
    ExitCode run(NodeAccess node) {
      progress("Draining for up to " + seconds + " s.");
      ExitCode code = deliver(node, AdminOperation.DRAIN, Output.object().put("seconds", seconds));
      progress("The node serves no app until 'nova-kms node resume' or a restart.");
      return code;
    }
  }

  @Command(
      name = "resume",
      description = "End a drain. Succeeds if the node serves again.",
      footer = "  nova-kms node resume --dir node-1")
  static final class Resume extends NodeSubcommand {
    @Override
    ExitCode run(NodeAccess node) {
      boolean serves = node.call(AdminOperation.RESUME).path("result").asBoolean(false);
      String text =
          serves
              ? "The node serves again."
              : "The drain has ended, but the node is closed. 'nova-kms node status' says why.";
      output().result(Output.object().put("serving", serves), text);
      return ExitCode.okIf(serves);
    }
  }

  @Command(
      name = "push",
      description = "Push all pending changes now. Succeeds if every member has them.",
      footer = "  nova-kms node push --dir node-1")
  static final class Push extends NodeSubcommand {
    @Override
    ExitCode run(NodeAccess node) {
      progress("Pushing for up to 30 s.");
      return deliver(node, AdminOperation.PUSH, Output.object());
    }
  }

  @Command(
      name = "pull",
      description = "Merge all data of another member. Repeat it until it succeeds.",
      footer = "  nova-kms node pull 0x70997970c51812dc3a010c7d01b50e0d17dc79c8 --dir node-1")
  static final class Pull extends NodeSubcommand {
    @Parameters(paramLabel = "WALLET", description = "The other member's wallet.")
    private Wallet from;

    @Override
    ExitCode run(NodeAccess node) {
      progress("Pulling for up to 60 s.");
      var pulled = node.call(AdminOperation.PULL, Output.object().put("wallet", from.address()));
      output().result(pulled);
      return ExitCode.okIf(pulled.path("complete").asBoolean(false));
    }
  }

  @Command(
      name = "tick",
      description = "Make the node read the chain and check its state now.",
      footer = "  nova-kms node tick --dir node-1")
  static final class Tick extends NodeSubcommand {
    @Override
    ExitCode run(NodeAccess node) {
      boolean started = node.call(AdminOperation.TICK).path("result").asBoolean(false);
      String text = started ? "A tick has started." : "A tick is already running.";
      output().result(Output.object().put("started", started), text);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "lost",
      description =
          "Declare that members will not return with their data, so that the node stops waiting"
              + " for them. Values that only they held are then reported as absent. With 'self' at a"
              + " node whose journal is damaged, all damaged members use their intact records: "
              + LossRemedies.SALVAGE_PRICE
              + ".",
      footer = "  nova-kms node lost awaited --dir node-1")
  static final class Lost extends NodeSubcommand {
    @Parameters(
        arity = "1..*",
        paramLabel = "WALLET",
        description =
            "The members' wallets, 'awaited' for all that the node waits for, or 'self' to accept"
                + " the loss of the node's own journal.")
    private List<String> wallets;

    @Override
    ExitCode run(NodeAccess node) {
      String all = String.join(",", wallets).replaceAll(",+", ",");
      if (all.equals("self")) {
        progress("If a journal is damaged, " + LossRemedies.SALVAGE_PRICE + ".");
        progress("A salvage can take up to 5 minutes.");
      }
      JsonNode awaited =
          node.call(AdminOperation.LOST, Output.object().put("wallets", all)).path("result");
      String text =
          awaited.isEmpty()
              ? "The node waits for no member."
              : "The node still waits for " + Json.joined(awaited) + ".";
      output().result(Output.object().set("awaited_members", awaited), text);
      return ExitCode.okIf(awaited.isEmpty());
    }
  }

  @Command(
      name = "read-older-journal",
      description =
          "Let a node that is closed with journal_needs_consent read the journal that it wrote"
              + " before a rotation. Anyone who has an older generation of the master secret can"
              + " forge such a journal, so do this only if they can't have written to the disk.",
      footer = "  nova-kms node read-older-journal --dir node-1")
  static final class ReadOlderJournal extends NodeSubcommand {
    @Override
    ExitCode run(NodeAccess node) {
      node.call(AdminOperation.READ_OLDER_JOURNAL);
      String text = "The node now reads its older journal. 'nova-kms node status' shows progress.";
      output().result(Output.object().put("consented", true), text);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "use-secret",
      description = {
        "Tell a node which master secret the cluster should have. The node then serves that secret"
            + " if the chain names it, and offers its hash if the chain has none. This lasts for one"
            + " hour, or until the node restarts.",
        "With a secret that is unrelated to the former one, every key changes and all values read as"
            + " absent. See docs/guide/recover.md."
      },
      footer = {
        "  nova-kms node use-secret 0x"
            + "290decd9548b62a8d60345a988386fc84ba6bc95484008f6362f93160ef3e563 --dir node-1",
        "  nova-kms node use-secret new --node https://kms-1.example.org --key operator.json"
      })
  static final class UseSecret extends NodeSubcommand {
    @Parameters(
        paramLabel = "HASH",
        description =
            "The secret's hash, or 'new' to let the node generate one although files show an earlier"
                + " secret.")
    private String hash;

    @Override
    ExitCode run(NodeAccess node) {
      JsonNode result = node.call(AdminOperation.USE_SECRET, Output.object().put("hash", hash));
      String chosen = result.path("result").asString("");
      String text =
          chosen.equals(SecretChoice.NEW)
              ? "For one hour, the node may generate a new secret if the chain has no hash and no"
                  + " member has a secret."
              : "For one hour, the node accepts "
                  + chosen
                  + ", and offers it if the chain has no hash.";
      text += " 'nova-kms rotate status' shows the result.";
      output().result(Output.object().put("chosen", chosen), text);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "readmit",
      description =
          "Serve an instance, version or app again whose removal the chain has lost. The nodes refuse"
              + " it until then. This applies to every member, unless one is native or older than 2.0.0:"
              + " then repeat it at each node.",
      footer = {
        "  nova-kms node readmit 7 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed --dir node-1",
        "  nova-kms node readmit 7 version-2 --node https://kms-1.example.org --key operator.json"
      })
  static final class Readmit extends NodeSubcommand {
    @Parameters(index = "0", paramLabel = "APP", description = "The app's id in the registry.")
    private AppId app;

    @Parameters(
        index = "1",
        paramLabel = "SUBJECT",
        description = "As the refusal names it: the instance's wallet, version-ID, or app.")
    private String subject;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean isConfirmed;

    @Override
    ExitCode run(NodeAccess node) {
      progress(
          "With your consent, it can use the app's keys and read its present secrets. If it"
              + " should not, repeat its removal in the registry instead.");
      input().confirm(isConfirmed, "Readmit it?", "changed");
      ObjectNode request = Output.object().put("app", app.toString()).put("subject", subject);
      ObjectNode result = node.call(AdminOperation.READMIT, request);
      output().result(result, "The registry alone decides about it again.");
      return ExitCode.OK;
    }
  }
}
