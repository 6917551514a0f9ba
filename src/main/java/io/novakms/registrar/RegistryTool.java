package io.novakms.registrar;

import io.novakms.crypto.CryptoProviders;
import io.novakms.model.KmsException;
import io.novakms.tool.Arguments;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.ProcessTerminal;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.logging.LogManager;

/**
 * The registry's tool. It runs by itself, out of an unpacked WAR:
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
        enroll NAME [--measurement HEX] [--app ID | --new-app]
                                     enroll a version: of the KMS, of another app, of a new one
        register --node URL [--url URL]
                                     register a node, which proves who it is; --url: where others
                                     reach it, if that is elsewhere; --ca FILE: whom to trust for
                                     HTTPS beside Java's authorities, in PEM
        register --app ID --wallet ADDRESS --tee-pubkey HEX [--url URL]
                                     register an instance of an app
        update --node URL [--url URL]
                                     give a node's entry its present URL and teePubkey
        remove WALLET                end an instance's membership
        list [--app ID] [--json]     show the contracts and all instances
        fund WALLET AMOUNT           send ether, such as 0.05; WALLET may be all: every instance
      All but new-key and deploy find the cluster by --settings FILE, or in the environment. What
      changes something takes --key KEYFILE, and --yes not to be asked; without a key it prints
      the transaction for another wallet. The password of KEYFILE is read from
      KMS_OWNER_PASSWORD, or asked for.""";

  private static final Set<String> WITH_VALUE =
      Set.of(
          "--settings",
          "--rpc",
          "--key",
          "--node",
          "--url",
          "--ca",
          "--app",
          "--app-registry",
          "--wallet",
          "--tee-pubkey",
          "--measurement");
  private static final Set<String> WITHOUT_VALUE = Set.of("--yes", "--json", "--new-app");

  private static final int DONE = 0;
  private static final int NOT_DONE = 2;

  private final Terminal terminal;
  private final Map<String, String> environment;
  private final CryptoProviders crypto = CryptoProviders.available();

  /** A tool that talks by {@code terminal}, and finds settings in {@code environment}. */
  public RegistryTool(Terminal terminal, Map<String, String> environment) {
    this.terminal = terminal;
    this.environment = Map.copyOf(environment);
  }

  /** Runs one command. */
  public static void main(String[] args) {
    // Its user is to see what the tool says, and not what its libraries do.
    LogManager.getLogManager().reset();
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    Terminal terminal = new ProcessTerminal("KMS_OWNER_PASSWORD", "Send this?");
    System.exit(new RegistryTool(terminal, System.getenv()).run(args));
  }

  /** Runs the command in {@code args}, and returns the exit status. */
  public int run(String... args) {
    try {
      run(Arguments.parse(WITH_VALUE, WITHOUT_VALUE, args));
      return DONE;
    } catch (ToolException | KmsException e) {
      terminal.err().println(e.getMessage());
      return NOT_DONE;
    }
  }

  private void run(Arguments arguments) {
    String command = arguments.word(0).orElse("");
    arguments.requireAtMost(
        switch (command) {
          case "fund" -> 3;
          case "new-key", "enroll", "remove" -> 2;
          default -> 1;
        });
    switch (command) {
      case "new-key" -> newKey(arguments);
      case "deploy" -> {
        try (Owner owner = new Owner(terminal, arguments, arguments.url("--rpc"), crypto)) {
          new Deployment(owner, arguments).run();
        }
      }
      case "enroll", "register", "update", "remove", "list", "fund" -> {
        ClusterSettings cluster =
            ClusterSettings.of(
                arguments.path("--settings"),
                arguments.value("--rpc").map(given -> arguments.url("--rpc")),
                environment);
        try (Owner owner = new Owner(terminal, arguments, cluster.rpc(), crypto)) {
          new Registrations(owner, arguments, cluster, crypto).run(command);
        }
      }
      default ->
          throw new ToolException(
              (command.isEmpty() ? "a command is needed" : "there is no command " + command)
                  + System.lineSeparator()
                  + USAGE);
    }
  }

  private void newKey(Arguments arguments) {
    Path file = arguments.path(1, "KEYFILE");
    terminal.out().println(new OwnerKeyFile(file, crypto).create(terminal.newPassword()).wallet());
  }
}
