package io.novakms.registrar;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.AppId;
import io.novakms.registry.AppListing;
import io.novakms.registry.AppRecord;
import io.novakms.registry.Instance;
import io.novakms.registry.OwnedContracts;
import io.novakms.registry.VersionListing;
import io.novakms.tool.Arguments;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.util.Optional;

/** {@code apps}: lists every app with its versions and instances, as each is read. */
record AppCatalog(Owner owner, Arguments arguments, OwnedContracts contracts) {
  private static final int MAX_APPS = 100_000;

  void run() {
    ArrayNode apps = owner.result().putArray("apps");
    Optional<AppId> only = arguments.value("--app", AppId::parse);
    if (only.isPresent()) {
      add(only.get(), apps);
    } else {
      addAll(apps);
    }
    if (arguments.has("--json")) {
      owner.print(owner.result());
    }
  }

  /** Both registries count ids from one, without gaps. */
  private void addAll(ArrayNode apps) {
    // Every registry has the KMS's app, so a wrong contract fails here instead of listing nothing.
    int id = 1;
    do {
      if (id > MAX_APPS) {
        throw new ToolException("The registry has over " + MAX_APPS + " apps. Name one with --app");
      }
      add(AppId.of(id), apps);
    } while (contracts.has(AppId.of(++id)));
  }

  private void add(AppId id, ArrayNode apps) {
    AppRecord app = contracts.app(id);
    AppListing listing = contracts.listing(id);
    line("app", id + " " + app.status() + ", '" + listing.metadata() + "', of " + listing.owner());
    ArrayNode versions =
        apps.addObject()
            .put("id", id.value())
            .put("name", listing.metadata())
            .put("status", app.status().name())
            .put("owner", listing.owner().address())
            .put("dapp_contract", listing.dappContract().address())
            .putArray("versions");
    contracts.versions(app).forEach(version -> add(id, version, versions.addObject()));
  }

  private void add(AppId app, VersionListing version, ObjectNode json) {
    String measured = version.measurement().matches("0x0+") ? "" : ", " + version.measurement();
    line(
        " version",
        version.id() + " " + version.status() + ", '" + version.name() + "'" + measured);
    ArrayNode instances =
        json.put("id", version.id())
            .put("name", version.name())
            .put("status", version.status().name())
            .put("measurement", version.measurement())
            .putArray("instances");
    for (Instance instance : contracts.instances(app, version.id())) {
      line("  instance", Descriptions.of(instance));
      instances.add(Descriptions.json(instance).put("tee_pubkey", instance.teePublicKey()));
    }
  }

  private void line(String name, String text) {
    if (!arguments.has("--json")) {
      owner.line(name, Terminal.shown(text));
    }
  }
}
