package io.novakms.cli.keys;

import io.novakms.cli.AppRoutes;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.tool.ToolException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nova-kms grant revoke}. */
@Command(
    name = "revoke",
    description = {
      "End all grants of a name that were issued so far, for good.",
      "It takes the keys of an instance of the app, or the wallet of an admin, the owner or an"
          + " operator. A later grant may use the name again."
    },
    footer = {
      "  nova-kms grant revoke nightly-report --app-keys shop",
      "  nova-kms grant revoke --all --app 2 --key owner.json"
    })
public final class GrantRevokeCommand extends ManagerSubcommand {
  @Parameters(paramLabel = "NAME", arity = "0..1", description = "As 'key list' shows it.")
  private String name;

  @Option(names = "--all", description = "End all grants of the app.")
  private boolean isForAll;

  @Option(names = "--unused", description = "Succeed even if 'key list' does not show the name.")
  private boolean isUnused;

  @Override
  boolean admitsInstance() {
    return true;
  }

  @Override
  ExitCode run(AppRoutes routes) {
    if (isForAll == (name != null) || "*".equals(name)) {
      throw new ToolException("Name one grant, or use --all");
    }
    String which = isForAll ? "of app " + routes.app() : "named '" + name + "'";
    LockReport report =
        new LockReport(
            routes.call("grants/revoke", Output.object().put("name", isForAll ? "*" : name)));
    report.requireConfirmed();
    if (!isForAll && !isUnused) {
      requireListed(report);
    }
    return report.print(
        output(),
        List.of(
            "Every member now refuses all grants " + which + " that were issued so far.",
            "Their holders keep the values and keys that they have already fetched."));
  }

  /** A misspelled name is revoked like any other, while the grant that was meant keeps working. */
  private void requireListed(LockReport report) {
    if (!report.json().has("listed")) {
      throw CommandException.unavailable(
          ("'%s' is now revoked, but 'nova-kms key list' is incomplete, so the name cannot"
                  + " be checked. If it is misspelled, the grant that you meant still works. Otherwise"
                  + " add --unused")
              .formatted(name));
    }
    if (!report.json().path("listed").booleanValue(false)) {
      throw new CommandException(
          ExitCode.NOT_FOUND,
          ("'%s' is now revoked, but 'nova-kms key list' shows no such grant. If the name"
                  + " is misspelled, the grant that you meant still works. Otherwise add --unused")
              .formatted(name));
    }
  }
}
