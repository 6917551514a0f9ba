package io.novakms.cli.app;

import io.novakms.cli.ExitCode;
import io.novakms.cli.GrantFile;
import io.novakms.cli.Subcommand;
import io.novakms.grant.Grant;
import io.novakms.grant.Right;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nova-kms grant show}. */
@Command(
    name = "show",
    description = "Explain a grant in plain words. It reads only the file, and asks no node.",
    footer = "  nova-kms grant show report/grant.json")
final class GrantShowCommand extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "A grant.json, or its directory.")
  private Path file;

  @Override
  protected ExitCode run() {
    GrantFile grant = GrantFile.read(Files.isDirectory(file) ? file.resolve("grant.json") : file);
    output().result(grant.json(), explanation(grant.terms()));
    return ExitCode.OK;
  }

  private static List<String> explanation(Grant grant) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "The grant '%s' lets the keys of %s act for app %s. They may:"
            .formatted(grant.name(), grant.holder().wallet().address(), grant.app()));
    grant.rights().all().forEach(right -> lines.add("  - " + words(right)));
    String ends = grant.expiresAt().isAfter(Instant.now()) ? "It ends at " : "It expired at ";
    lines.add(ends + grant.expiresAt() + ".");
    String holder = grant.holder().app().map(app -> ", or its holder in app " + app).orElse("");
    lines.add(
        "It also ends if it is revoked, or if the registry no longer accepts its issuer %s%s."
            .formatted(grant.issuer(), holder));
    lines.add("This is what the file says. The audit event grant.issue has the true terms.");
    return lines;
  }

  private static String words(Right right) {
    String names = " named '" + right.name() + "'";
    if (right.isPrefix()) {
      names = right.name().isEmpty() ? " of any name" : " that start with '" + right.name() + "'";
    }
    String keys = right.isPrefix() ? names : names + " or '" + right.name() + ":...'";
    return switch (right.kind()) {
      case READ -> "read and list values" + names;
      case WRITE -> "write and delete values" + names;
      case SECRET -> "read secrets" + names;
      case SET_SECRET -> "set secrets" + names;
      case DERIVE -> "derive keys" + keys;
      case SIGN -> "sign with keys" + keys;
      case ENCRYPT -> "encrypt for the app";
      case DECRYPT -> "decrypt the app's ciphertexts, and encrypt for it";
      case INSPECT -> "list the names of the app's keys, secrets and grants, its locks and admins";
    };
  }
}
