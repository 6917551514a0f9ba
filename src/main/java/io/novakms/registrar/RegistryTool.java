package io.novakms.registrar;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.KmsException;
import io.novakms.tool.Arguments;
import io.novakms.tool.ProcessTerminal;
import io.novakms.tool.StandardOptions;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.LogManager;

/**
 * The entry point of {@link RegistryCommands} for those who have only the WAR. It runs out of an
 * unpacked WAR:
 *
 * <pre>
 * java -cp 'WEB-INF/classes:WEB-INF/lib/*' io.novakms.registrar.RegistryTool COMMAND
 * </pre>
 *
 * <p>Exit status: 0 where it is done, 2 where it was not; then it says why.
 */
public final class RegistryTool {
  private static final String USAGE =
      """
      usage: RegistryTool COMMAND
        new-key KEYFILE              make the key of an account; prints its address
        deploy --settings FILE --rpc URL
                                     put both contracts on the chain, with the KMS as app 1, and
                                     write to FILE what nodes and this tool have to know of them;
                                     --app-registry ADDRESS --app ID: beside a registry that is
                                     there, only KMSRegistry
        set-app ID [--unlinked]      bind a KMSRegistry that was deployed without --app to its app
        enroll NAME [--measurement HEX] [--app ID | --new-app]
                                     enroll a version: of the KMS, of another app, of a new one
        register --node URL [--url URL]
                                     register a node, which proves who it is; --url: where others
                                     reach it, if that is elsewhere; --ca FILE: whom to trust for
                                     HTTPS beside Java's authorities, in PEM
        register --app ID --wallet ADDRESS --tee-pubkey HEX [--url URL]
                                     register an instance of an app
        register ... --version VERSION
                                     use this version, by id or name, instead of the newest; a
                                     wallet that is registered already moves to it
        update --node URL [--url URL]
                                     give a node's entry its present URL and teePubkey
        remove WALLET                end an instance's membership
        revoke [--app ID] [--version VERSION] [--force]
                                     lock out the instances of a version, or of a whole app;
                                     --force: even the last nodes of the KMS
        deprecate [--app ID] [--version VERSION] [--force]
                                     mark a version as outdated, or make a whole app INACTIVE
        reinstate [--app ID] [--version VERSION]
                                     undo revoke or deprecate
        apps [--app ID] [--json]     show every app with its versions and instances
        list [--app ID] [--json]     show the contracts and all instances
        fund WALLET AMOUNT           send ether, such as 0.05; WALLET may be all: every instance
        transfer ADDRESS [--app ID]  offer both contracts to a new owner, or give it one app
        transfer --cancel            withdraw the offers
        accept                       take over the contracts, as their new owner
        reset-hash                   clear the master secret's hash, if a runbook says so
      All but new-key and deploy find the cluster by --settings FILE, or in the environment. What
      changes something takes --key KEYFILE, and --yes not to be asked; without a key it prints
      the transaction for another wallet. The password of KEYFILE is read from
      KMS_OWNER_PASSWORD, or asked for. --safe-batch FILE also writes the printed transactions for
      Safe's Transaction Builder. With --force, register and update accept another member's URL.""";

  private static final Set<String> WITH_VALUE =
      Set.of(
          "--settings",
          "--rpc",
          "--key",
          "--safe-batch",
          "--node",
          "--url",
          "--ca",
          "--app",
          "--app-registry",
          "--wallet",
          "--tee-pubkey",
          "--measurement",
          "--version");
  private static final Set<String> WITHOUT_VALUE =
      Set.of("--yes", "--json", "--new-app", "--unlinked", "--force", "--cancel");

  private static final int DONE = 0;
  private static final int NOT_DONE = 2;

  private final Terminal terminal;
  private final RegistryCommands commands;

  /** A tool that talks by {@code terminal}, and finds settings in {@code environment}. */
  public RegistryTool(Terminal terminal, Map<String, String> environment) {
    this.terminal = terminal;
    this.commands = new RegistryCommands(terminal, environment);
  }

  /** Runs one command. */
  public static void main(String[] args) {
    // Its user is to see what the tool says, and not what its libraries do.
    LogManager.getLogManager().reset();
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    Terminal terminal = new ProcessTerminal("KMS_OWNER_PASSWORD", "Send this?");
    ProcessTerminal.exitAfter(
        args, words -> new RegistryTool(terminal, System.getenv()).run(words));
  }

  /** Runs the command in {@code args}, and returns the exit status. */
  public int run(String... args) {
    if (StandardOptions.answer(args, USAGE, terminal.out())) {
      return DONE;
    }
    try {
      Arguments arguments = Arguments.parse(WITH_VALUE, WITHOUT_VALUE, args);
      Optional<ObjectNode> result = commands.run(arguments);
      if (result.isEmpty()) {
        throw new ToolException(
            arguments.word(0).map("there is no command "::concat).orElse("a command is needed")
                + System.lineSeparator()
                + USAGE);
      }
      return RegistryCommands.isUnfinished(result.get()) ? NOT_DONE : DONE;
    } catch (ToolException | KmsException e) {
      terminal.err().println(e.getMessage());
      return NOT_DONE;
    }
  }
}
