package io.novakms.cli;

import static io.novakms.tool.Checks.require;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.WalletKey;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that load a person's wallet. A subcommand includes them as a picocli mixin. */
public final class WalletOptions extends CommandPart {
  /** The environment variable that may hold the password of the key file. */
  public static final String PASSWORD_VARIABLE = "KMS_OWNER_PASSWORD";

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "Your wallet: an Ethereum key store (JSON, version 3), or a file with 64 hex digits."
              + " Default: the file in NOVA_KMS_KEY_FILE.")
  private Path file;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "A file with the key store's password, or - for standard input. Default: "
              + PASSWORD_VARIABLE
              + ", else a prompt.")
  private Path passwordFile;

  /** Returns the key file that the option or the environment names. */
  public Optional<Path> file() {
    return typedFile().or(() -> shell().path("NOVA_KMS_KEY_FILE"));
  }

  /** Returns the value of {@code --key}, whatever the environment names. */
  public Optional<Path> typedFile() {
    return Optional.ofNullable(file);
  }

  /**
   * Loads the wallet. Asks for a password only if the file is encrypted.
   *
   * @throws ToolException if no key file is named, or it can't be opened
   */
  public WalletKey load() {
    require(file().isPresent(), "A wallet is required. Name its key file with --key FILE");
    return new OwnerKeyFile(file().get(), CryptoProviders.available())
        .read(() -> password(PASSWORD_VARIABLE));
  }

  /** Returns the password in {@code --password-file}, else in {@code variable}, else asks. */
  public char[] password(String variable) {
    return input().password(Optional.ofNullable(passwordFile), variable);
  }
}
