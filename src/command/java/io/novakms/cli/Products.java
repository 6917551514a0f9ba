package io.novakms.cli;

import io.novakms.tool.ProcessOutput;
import java.io.PrintStream;
import java.util.Set;
import picocli.CommandLine.ParseResult;

/**
 * Tells whether a command's standard output is its product, which a script must get whole, or a
 * report for a person, who may stop reading it.
 */
final class Products {
  /** These commands, with all of their subcommands, print a product. So does --json. */
  private static final Set<String> COMMANDS =
      Set.of(
          "nova-kms age",
          "nova-kms audit",
          "nova-kms cluster timing",
          "nova-kms completion",
          "nova-kms custodian attest",
          "nova-kms custodian fingerprint",
          "nova-kms custodian new-key",
          "nova-kms decrypt",
          "nova-kms derive",
          "nova-kms encrypt",
          "nova-kms grant issue",
          "nova-kms key show",
          "nova-kms kv get",
          "nova-kms policy new",
          "nova-kms registry new-key",
          "nova-kms sign");

  private Products() {}

  /**
   * Returns the exit status of a command that would end with {@code status}, and reports any output
   * that was lost. A failure of the command keeps its status. A closed pipe loses only a product.
   */
  static int checked(int status, ParseResult parsed, Shell shell) {
    boolean isProduct = isPrintedBy(parsed);
    PrintStream out = shell.out();
    PrintStream err = shell.err();
    int lost = ExitCode.OUTPUT_LOST.number();
    if (status != lost && (isProduct ? ProcessOutput.isCutOff(out) : out.checkError())) {
      err.println(
          "Standard output can't be written, so the result is missing or incomplete. "
              + (ProcessOutput.hasLostReader(out)
                  ? "The pipe's reader left early"
                  : "Check that the disk has space")
              + ". Any change that the command made has taken effect");
      return status == ExitCode.OK.number() ? lost : status;
    }
    return isProduct ? JavaWarnings.checked(status, err) : status;
  }

  /** Returns whether the command line, which is null if it was malformed, prints a product. */
  private static boolean isPrintedBy(ParseResult parsed) {
    boolean isProduct = false;
    for (ParseResult part = parsed; part != null; part = part.subcommand()) {
      if (part.isUsageHelpRequested() || part.isVersionHelpRequested()) {
        return false;
      }
      isProduct |=
          COMMANDS.contains(part.commandSpec().qualifiedName()) || part.hasMatchedOption("--json");
    }
    return isProduct;
  }
}
