package io.novakms.cli;

import io.novakms.caller.CallerKeys;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.AppKeyFiles;
import io.novakms.grant.Grant;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that names the keys of an instance or a holder. Subcommands include it as a mixin. */
public final class AppKeysOption extends CommandPart {
  private static final String VARIABLE = "NOVA_KMS_CLIENT_GRANT_FILE";
  private static final String NO_KEYS =
      "An app's keys are required. Name their directory with --app-keys DIR, or use the environment"
          + " that nova-kms dev prints";

  @Option(
      names = "--app-keys",
      paramLabel = "DIR",
      description =
          "The directory with wallet.key and tee.key, from init-app or dev. With a grant.json in it,"
              + " the command acts under that grant. Default: NOVA_KMS_APP_KEYS.")
  private Path typed;

  /** Keys that are ready to call, and the grant that they hold, if any. */
  public record Loaded(CallerKeys keys, Optional<GrantFile> grant) {}

  boolean isTyped() {
    return typed != null;
  }

  /** Returns the directory that the option or the environment names. */
  public Optional<Path> directory() {
    return Optional.ofNullable(typed).or(() -> shell().path("NOVA_KMS_APP_KEYS"));
  }

  /**
   * Reads the keys and any grant.
   *
   * @throws ToolException if a file is missing or malformed, or the grant is for other keys
   */
  public Loaded load() {
    Path named = directory().orElseThrow(() -> new ToolException(NO_KEYS));
    AppKeyFiles files = new AppKeyFiles(named);
    CryptoProviders crypto = CryptoProviders.quickToLoad();
    CallerKeys keys = new CallerKeys(files.read(crypto), crypto);
    return grantFile(files)
        .map(file -> holding(keys, file))
        .orElse(new Loaded(keys, Optional.empty()));
  }

  /** Any doubt is an error, because the grant decides whose keys the command gets. */
  private Optional<Path> grantFile(AppKeyFiles files) {
    Optional<Path> named = shell().path(VARIABLE);
    if (named.isEmpty() && shell().environment().containsKey(VARIABLE)) {
      throw new ToolException(VARIABLE + " is empty. Name a grant, or unset the variable");
    }
    Optional<Path> beside = files.grant();
    if (named.isPresent()
        && beside.isPresent()
        && !GrantFile.read(named.get()).token().equals(GrantFile.read(beside.get()).token())) {
      throw new ToolException(
          VARIABLE + " names another grant than " + beside.get() + ". Keep one");
    }
    return beside.or(() -> named);
  }

  private Loaded holding(CallerKeys keys, Path file) {
    GrantFile grant = GrantFile.read(file);
    Grant.Holder holder = grant.terms().holder();
    if (!holder.wallet().equals(keys.wallet()) || !holder.key().equals(keys.publicKey())) {
      throw new ToolException(
          "%s is for other keys than those in %s. Issue a grant --to that directory"
              .formatted(file, directory().orElseThrow()));
    }
    if (grant.endsSoon(Instant.now())) {
      progress(
          "Warning: the grant in %s ends at %s. Have the app issue it again."
              .formatted(file, grant.terms().expiresAt()));
    }
    return new Loaded(keys.holding(grant.token()), Optional.of(grant));
  }
}
