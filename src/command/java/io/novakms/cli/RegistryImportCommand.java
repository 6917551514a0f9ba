package io.novakms.cli;

import io.novakms.model.AppId;
import io.novakms.registrar.AppExport;
import io.novakms.registrar.AppImport;
import io.novakms.registrar.Owner;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nova-kms registry import}. */
@Command(
    name = "import",
    description = {
      "Fill a new registry from the output of 'registry apps --json'.",
      "It keeps every id, version, measurement, status and owner, or refuses before it sends"
          + " anything. Instances are not copied. If it is interrupted, run it again to continue."
    },
    footer = {
      "  nova-kms registry import apps.json --settings new-cluster.env --dry-run",
      "  nova-kms registry import apps.json --settings new-cluster.env --key owner.json"
    })
final class RegistryImportCommand extends RegistryCommand.Sending {
  private static final int MAX_BYTES = 32 << 20;

  @Parameters(
      paramLabel = "FILE",
      description = "The former registry's apps, or - for standard input.")
  private Path file;

  @Option(names = "--dry-run", description = "Only compare, and show the plan. Needs no key.")
  private boolean dryRun;

  @Option(
      names = "--kms-app",
      paramLabel = "ID",
      description = "The KMS's former id, if it has another one in the new registry.")
  private Optional<AppId> kmsApp;

  @Override
  Owner openOwner() {
    return openOwner(dryRun ? wallet.typedFile() : wallet.file(), Optional.empty());
  }

  @Override
  protected ExitCode run() {
    AppExport export = AppExport.parse(input().json(file, MAX_BYTES));
    return asOwner(owner -> new AppImport(owner, export, kmsApp).run(dryRun));
  }
}
