package io.novakms.cli.app;

import static io.novakms.caller.ClusterCaller.unlessAbsent;

import io.novakms.caller.Change;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.cli.WalletOptions;
import io.novakms.grant.AdminList;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.ToolException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms secret admins}. Only an app can name its admins, but people may list them. */
@Command(
    name = "admins",
    description = {
      "Show or replace the wallets that may set an app's secrets.",
      "Named admins replace the app's owner. Only the app can name them, so a change needs the"
          + " keys of one of its instances. The owner, admins and operators can list them with --key."
    },
    footer = {
      "  nova-kms secret admins --app 2 --key owner.json",
      "  nova-kms secret admins 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed --app 2 --app-keys shop"
    })
public final class AdminsCommand extends AppCommand {
  private static final String DATA = "/kms/data";

  @Parameters(
      paramLabel = "ADDRESS",
      split = ",",
      description = "All admins from now on. Without any, the current ones are shown.")
  private List<Wallet> admins;

  @Option(
      names = "--app",
      required = true,
      paramLabel = "ID",
      description = "The app's id in the registry.")
  private AppId app;

  @Option(
      names = "--reset",
      description = "Delete the list, which makes the app's owner its admin.")
  private boolean reset;

  @Mixin private WalletOptions wallet;

  @Override
  protected ExitCode run() {
    boolean isChange = admins != null || reset;
    if (isChange && wallet.typedFile().isPresent()) {
      throw new ToolException(
          "Only the app can name its admins. Use an instance's --app-keys instead of --key");
    }
    boolean hasOnlyWallet = keys.directory().isEmpty() && wallet.file().isPresent();
    if (isChange || wallet.typedFile().isEmpty() && !hasOnlyWallet) {
      return super.run();
    }
    try (ClusterNodes nodes = new ClusterNodes(cluster, cluster.pin())) {
      showToPerson(nodes.asPerson(wallet.load()));
    }
    return ExitCode.OK;
  }

  private void showToPerson(ClusterCaller nodes) {
    ObjectNode request = Output.object().put("admins", true);
    JsonNode named = nodes.post("/apps/" + app + "/locks/list", request).path("admins");
    if (named.isMissingNode()) {
      throw new ToolException(
          "A node of release 2.0.0 answered, which shows admins only to the app. Upgrade all"
              + " nodes, or use an instance's --app-keys");
    }
    show(
        named.isNull()
            ? Optional.empty()
            : Optional.of(named.toString().getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  boolean removesAccess() {
    return true;
  }

  @Override
  void run(ClusterCaller nodes) {
    if (admins != null && (reset || admins.isEmpty())) {
      throw new ToolException("Name at least one ADDRESS or use --reset, but not both");
    }
    requireKeysOfTheApp(nodes);
    ObjectNode body = Output.object().put("key", AdminList.KEY);
    if (admins != null) {
      body.put("value", AdminList.encode(admins));
      nodes.change(Change.ofApp("PUT", DATA, body).once());
    } else if (reset) {
      unlessAbsent(() -> nodes.change(Change.ofApp("DELETE", DATA, body).once()));
    }
    String route = DATA + "?consistent=true&key=" + AdminList.KEY;
    show(unlessAbsent(() -> nodes.get(route)).map(found -> Json.bytes(found, "value")));
  }

  /** The keys decide which app is changed, and they may come from the environment. */
  private void requireKeysOfTheApp(ClusterCaller nodes) {
    String route = DATA + "?limit=1&prefix=" + AdminList.KEY;
    String actual = nodes.get(route).path("app_id").asString("");
    if (!actual.equals(app.toString())) {
      throw new ToolException(
          "The keys belong to app %s, not to app %s. Check --app-keys. Nothing was changed"
              .formatted(actual, app));
    }
  }

  private void show(Optional<byte[]> stored) {
    ObjectNode result = Output.object().put("app_id", app.value());
    if (stored.isEmpty()) {
      String text = "App " + app + " has named no admins, so its owner sets its secrets.";
      output().result(result.putNull("admins"), text);
      return;
    }
    Optional<Set<Wallet>> named = AdminList.parse(stored.get());
    if (named.isEmpty()) {
      progress(
          "WARNING: "
              + AdminList.KEY
              + " is not a JSON array of addresses. Name the admins again.");
    }
    ArrayNode list = result.putArray("admins");
    named.orElse(Set.of()).forEach(wallet -> list.add(wallet.address()));
    progress(
        (list.isEmpty() ? "No wallet" : "Only these wallets")
            + " may set the secrets of app "
            + app
            + ".");
    output().result(result, Json.texts(list));
  }
}
