package io.novakms.custodian;

import io.novakms.model.KmsException;
import io.novakms.tool.Arguments;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OriginCheck;
import io.novakms.tool.ProcessTerminal;
import io.novakms.tool.StandardOptions;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.logging.LogManager;

/**
 * The entry point of {@link CustodianCommands} for those who have only the WAR. It runs out of an
 * unpacked WAR:
 *
 * <pre>
 * java -cp 'WEB-INF/classes:WEB-INF/lib/*' io.novakms.custodian.CustodianTool COMMAND
 * </pre>
 *
 * <p>Exit status: 0 where it is done, 1 where a node refused or found the shares to be wrong, 2
 * where it was not done; then it says why, and no share was sent unless it says so.
 */
public final class CustodianTool {
  private static final String USAGE =
      """
      usage: CustodianTool COMMAND
        new-key NAME KEYFILE [--extend FORMER_KEYFILE | --for-older-nodes]
                                     make a key; prints what to put into KMS_CUSTODIANS;
                                     --extend: it also opens the former key's files;
                                     --for-older-nodes: P-384 only, for nodes before 1.11.0
        fingerprint FILE             show the fingerprints of such lines
        look FILE [--rpc URL]        show a custody file, and what the chain says of it
        check FILE --key KEYFILE     open your share, and compare it with the file
        attest --node URL [--measurement HEX]
                                     have a node prove which image runs in its enclave
        give FILE --key KEYFILE --node URL --rpc URL [--measurement HEX] [--rehearse] [--yes]
                                     give your share to a node that lost the secret;
                                     --rehearse: to one that has it; --yes: do not ask
      With --measurement, the node must prove that it runs this image: PCR 0, 1 and 2.
      give requires it with KMS_TRUST=strict, or if a version of the KMS was enrolled with one.
      --origin-measurement HEX names an earlier image that generated the master secret. With it or
      KMS_TRUST=strict, the secret's origin must be proven, unless you add --allow-unproven-origin.
      --moved-to FILE names the settings of a cluster that moved to other contracts.
      --root SHA256 names the root certificate of emulated enclaves, in place of AWS's.
      --ca FILE names certificate authorities to trust besides Java's, in PEM.
      The password of KEYFILE is read from KMS_CUSTODIAN_PASSWORD, or asked for.""";

  private static final Set<String> WITH_VALUE =
      Set.of(
          "--key",
          "--node",
          "--rpc",
          "--measurement",
          "--root",
          "--ca",
          "--moved-to",
          CustodianCommands.EXTEND,
          OriginCheck.IMAGES);

  private static final int DONE = 0;
  private static final int REFUSED = 1;
  private static final int NOT_DONE = 2;

  private final Terminal terminal;
  private final Clock clock;

  /** A tool that talks to the custodian by {@code terminal}. */
  public CustodianTool(Terminal terminal, Clock clock) {
    this.terminal = terminal;
    this.clock = clock;
  }

  /** Runs one command. */
  public static void main(String[] args) {
    // The custodian is to see what the tool says, and not what its libraries do.
    LogManager.getLogManager().reset();
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    Terminal terminal = new ProcessTerminal("KMS_CUSTODIAN_PASSWORD", "Give the share?");
    ProcessTerminal.exitAfter(
        args, words -> new CustodianTool(terminal, Clock.systemUTC()).run(words));
  }

  /** Runs the command in {@code args}, and returns the exit status. */
  public int run(String... args) {
    if (StandardOptions.answer(args, USAGE, terminal.out())) {
      return DONE;
    }
    try {
      Arguments arguments =
          Arguments.parse(
              WITH_VALUE,
              Set.of("--rehearse", "--yes", CustodianCommands.FOR_OLDER_NODES, OriginCheck.WAIVER),
              args);
      return new CustodianCommands(
              terminal,
              clock,
              () -> ClusterSettings.of(Optional.empty(), Optional.empty(), System.getenv()))
          .run(arguments)
          .map(succeeded -> succeeded ? DONE : REFUSED)
          .orElseThrow(
              () -> new ToolException("a command is needed" + System.lineSeparator() + USAGE));
    } catch (ToolException | KmsException e) {
      terminal.err().println(e.getMessage());
      return NOT_DONE;
    }
  }
}
