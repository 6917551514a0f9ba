package io.novakms.cli.keys;

import io.novakms.caller.CallException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms key disable}. */
@Command(
    name = "disable",
    description = {
      "Make every node refuse to derive or sign under a name.",
      "It covers NAME and NAME:..., with any policy and generation. Your wallet must be an admin of"
          + " the app, its owner or an operator."
    },
    footer = "  nova-kms key disable agent-7 --app 2 --key owner.json")
final class KeyDisableCommand extends ManagerSubcommand {
  @Parameters(paramLabel = "NAME", description = "A signing key's name, or a derived key's path.")
  private String name;

  @Override
  ExitCode run(AppRoutes routes) {
    LockReport report =
        new LockReport(routes.call("locks/disable", Output.object().put("name", name)));
    warnIfUnknown(routes);
    return report
        .requireConfirmed()
        .print(
            output(),
            List.of(
                "Every member now refuses to derive or sign under '"
                    + name
                    + "' and '"
                    + name
                    + ":...'.",
                "This does not stop keys that were already fetched, signatures that were already"
                    + " made, or the Capsule runtime's stored wallet."));
  }

  /** A misspelled name is disabled like any other, while the key that was meant keeps working. */
  private void warnIfUnknown(AppRoutes routes) {
    JsonNode keys;
    try {
      keys = routes.call("keys/list", Output.object()).path("keys");
    } catch (CallException e) {
      output().progress("Warning: the name could not be compared with 'nova-kms key list'.");
      return;
    }
    // The list has paths without their contexts.
    boolean isKnown =
        keys.valueStream()
            .filter(key -> !key.path("kind").asString("").equals("secret"))
            .map(key -> key.path("name").asString("") + ":")
            .anyMatch(listed -> listed.startsWith(name + ":") || name.startsWith(listed));
    if (!isKnown) {
      output()
          .progress(
              "Warning: 'nova-kms key list' shows no signing or derived key with this name. Check"
                  + " the spelling. A secret is not stopped by its name: delete it instead.");
    }
  }
}
