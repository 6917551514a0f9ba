package io.novakms.registrar;

import io.novakms.model.AppId;
import io.novakms.registry.AppListing;
import io.novakms.registry.AppRecord;
import io.novakms.registry.Instance;
import io.novakms.registry.VersionListing;
import io.novakms.tool.AppEntry;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.Terminal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code apps}: lists every app with its versions and instances. */
public record AppCatalog(Owner owner) {
  /** Shows every app, or {@code only} one. */
  public void run(Optional<AppId> only) {
    OwnedContracts contracts = owner.contracts();
    Optional<AppId> kms = owner.cluster().appIfSet();
    // Every registry has an app 1, so a wrong contract fails here instead of listing nothing.
    AppEntry first = contracts.entry(only.orElse(AppId.of(1)));
    List<AppEntry> apps = only.isPresent() ? List.of(first) : contracts.apps();
    List<AppRecord> records = apps.stream().map(AppEntry::state).toList();
    Map<AppId, List<VersionListing>> versions = contracts.versions(records);
    Map<AppId, List<Instance>> instances =
        contracts.instances(records).stream().collect(Collectors.groupingBy(Instance::appId));
    for (AppEntry app : apps) {
      add(app, versions.get(app.id()), instances.getOrDefault(app.id(), List.of()));
    }
    kms.ifPresent(id -> owner.result().put("kms_app_id", id.value()));
  }

  private void add(AppEntry entry, List<VersionListing> versions, List<Instance> instances) {
    AppId id = entry.id();
    AppRecord app = entry.state();
    AppListing listing = entry.listing();
    line("app", id + " " + app.status() + ", '" + listing.metadata() + "', of " + listing.owner());
    ArrayNode json =
        owner
            .result()
            .withArray("apps")
            .addObject()
            .put("id", id.value())
            .put("name", listing.metadata())
            .put("status", app.status().name())
            .put("owner", listing.owner().address())
            .put("dapp_contract", listing.dappContract().address())
            .putArray("versions");
    Map<BigInteger, List<Instance>> byVersion =
        instances.stream().collect(Collectors.groupingBy(Instance::versionId));
    for (VersionListing version : versions) {
      add(version, byVersion.getOrDefault(version.id(), List.of()), json.addObject());
    }
  }

  private void add(VersionListing version, List<Instance> registered, ObjectNode json) {
    String measured = version.isMeasured() ? ", " + version.measurement() : "";
    line(
        " version",
        version.id() + " " + version.status() + ", '" + version.name() + "'" + measured);
    ArrayNode instances =
        json.put("id", version.id())
            .put("name", version.name())
            .put("status", version.status().name())
            .put("measurement", version.measurement())
            .putArray("instances");
    for (Instance instance : registered) {
      line("  instance", Descriptions.of(instance));
      instances.add(Descriptions.json(instance).put("tee_pubkey", instance.teePublicKey()));
    }
  }

  private void line(String name, String text) {
    owner.line(name, Terminal.shown(text));
  }
}
