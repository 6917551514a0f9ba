package io.novakms.cli.app;

import io.novakms.caller.ClusterCaller;
import io.novakms.cli.Output;
import io.novakms.cli.setup.IdentityFile;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.Instance;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms grant issue}. */
@Command(
    name = "issue",
    description = {
      "Print a grant, with which other keys act for the app. Save it as grant.json beside them.",
      "It needs the keys of an instance of the app, and ends early if that instance is removed. If"
          + " the holder is a registered instance too, its removal also ends the grant."
    },
    footer =
        "  nova-kms grant issue nightly-report --app-keys shop --to report/identity.json"
            + " --allow 'secret:db.*' --allow decrypt --valid 30d > report/grant.json")
final class GrantIssueCommand extends AppCommand {
  @Parameters(paramLabel = "NAME", description = "The name by which it is audited and revoked.")
  private String name;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "FILE",
      description = "The holder's identity.json from init-app, or its directory.")
  private Path identity;

  @Option(
      names = "--allow",
      required = true,
      paramLabel = "RIGHT",
      description =
          "read:NAME, write:NAME, secret:NAME, set-secret:NAME, derive:PATH, sign:NAME, encrypt,"
              + " decrypt or inspect. A name may end with *. Repeat the option for each right.")
  private List<String> rights;

  @Option(
      names = "--valid",
      required = true,
      paramLabel = "TIME",
      description = "How long it lasts, such as 90s, 15m, 12h or 30d. At most 366d.")
  private String valid;

  @Override
  void run(ClusterCaller nodes) {
    ObjectNode request = Output.object().put("name", name).put("valid_seconds", seconds());
    rights.forEach(request.putArray("allow")::add);
    IdentityFile to = IdentityFile.read(identity);
    ObjectNode holder = request.putObject("holder");
    holder.put("wallet", to.wallet().address()).put("tee_pubkey", to.key().hex());
    appOf(to.wallet()).ifPresent(app -> holder.put("app_id", app.value()));
    ObjectNode grant = shown(nodes.post("/kms/grants/issue", request));
    grant.put("token", nodes.keys().signedGrant(grant.required("unsigned_token").asString("")));
    grant.remove("unsigned_token");
    output().result(grant, () -> output().verbatim(grant.toPrettyString() + "\n"));
  }

  private long seconds() {
    if (!valid.matches("[0-9]{1,9}[smhd]")) {
      throw new ToolException("--valid must be a number and one of s, m, h or d, as in 30d");
    }
    return Duration.parse((valid.endsWith("d") ? "P" : "PT") + valid).toSeconds();
  }

  /** A removed instance counts too, so that the node refuses keys that may have leaked. */
  private Optional<AppId> appOf(Wallet holder) {
    return cluster.readContracts(contracts -> contracts.instance(holder)).map(Instance::appId);
  }
}
