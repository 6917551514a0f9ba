package io.novakms.cli.setup;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Subcommand;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.AppKeyFiles;
import io.novakms.tee.TeeKeys;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nova-kms init-app}. */
@Command(
    name = "init-app",
    description = {
      "Create the keys of an app's instance that runs outside an enclave.",
      "The clients, and kv, derive and sign, read wallet.key and tee.key. These are not encrypted."
    },
    footer = {"  nova-kms init-app shop", "  nova-kms registry register --app 2 --identity shop"})
public final class InitAppCommand extends Subcommand {
  @Parameters(paramLabel = "DIR", description = "A new or empty directory.")
  private Path directory;

  @Override
  protected ExitCode run() {
    NewDirectory.requireUnused(directory);
    NewDirectory.create(directory);
    TeeKeys keys = TeeKeys.generate(CryptoProviders.available());
    new AppKeyFiles(directory).create(keys);
    IdentityFile identity = IdentityFile.of(keys, Optional.empty());
    identity.writeInto(directory);
    output().result(identity.json());
    return ExitCode.OK;
  }
}
