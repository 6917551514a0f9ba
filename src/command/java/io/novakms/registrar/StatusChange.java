package io.novakms.registrar;

import static io.novakms.tool.Checks.require;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.AppListing;
import io.novakms.registry.AppRecord;
import io.novakms.registry.AppStatus;
import io.novakms.registry.Instance;
import io.novakms.registry.VersionListing;
import io.novakms.registry.VersionStatus;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.ToolException;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;

/**
 * {@code revoke}, {@code deprecate} and {@code reinstate}: changes the status of a version or of a
 * whole app, after showing which instances lose or gain access.
 */
public final class StatusChange {
  private final StatusCommand command;
  private final Owner owner;
  private final Optional<String> typedVersion;
  private final boolean isForced;
  private final Wallet registry;
  private final OwnedContracts contracts;
  private final AppRecord app;
  private final AppListing listing;
  private final boolean isKms;
  private final boolean isPlatform;

  /**
   * Reads the app.
   *
   * @param named the app; empty for the KMS, which requires a version
   * @param version the version's id or name; empty for the whole app
   * @param isForced whether the change may close the last nodes
   * @throws ToolException if there is neither an app nor a version
   */
  public StatusChange(
      StatusCommand command,
      Owner owner,
      Optional<AppId> named,
      Optional<String> version,
      boolean isForced) {
    require(
        named.isPresent() || version.isPresent(),
        "Name what to "
            + command.word()
            + ": an app with --app, one of its versions with --app and --version, or a version of"
            + " the KMS with --version");
    this.command = command;
    this.owner = owner;
    this.typedVersion = version;
    this.isForced = isForced;
    this.registry = owner.cluster().appRegistry();
    this.contracts = owner.contracts();
    this.app = contracts.app(named.orElseGet(owner.cluster()::app));
    this.listing = contracts.listing(app.id());
    this.isKms = app.id().equals(owner.cluster().app());
    this.isPlatform = contracts.isPlatform();
  }

  /** Shows the effects, and sends or prints the change. */
  public void run() {
    owner.result().put("app_id", app.id().value());
    typedVersion
        .map(typed -> TypedVersion.find(contracts, app, typed))
        .ifPresentOrElse(this::changeVersion, this::changeApp);
  }

  private void changeVersion(VersionListing version) {
    String subject = Descriptions.of(version) + " of " + AppBinding.describe(app.id(), listing);
    VersionStatus status = command.ofVersion;
    owner.result().put("version_id", version.id());
    if (isNeeded(subject, version.status(), status, VersionStatus.REVOKED)) {
      Change change = permitted(subject, status, versionCall(version));
      // For the KMS, the nodes that remain matter too.
      AppAccess before =
          AppAccess.read(contracts, app, isKms ? contracts.versions(app) : List.of(version), isKms);
      send(change, status, before, before.with(version.id(), status));
    }
  }

  private void changeApp() {
    String subject = AppBinding.describe(app.id(), listing);
    AppStatus status = command.ofApp;
    if (!isNeeded(subject, app.status(), status, AppStatus.REVOKED)) {
      return;
    }
    if (isKms && status != AppStatus.ACTIVE) {
      requireForce(
          "App "
              + app.id()
              + " is the KMS itself. Its status does not close the nodes, which keep the master"
              + " secret and go on serving; revoking their --version does");
    }
    String data =
        isPlatform
            ? OwnerCalls.updateAppStatus(app.id(), status.ordinal())
            : OwnerCalls.setAppStatus(app.id(), status.ordinal());
    Change change = permitted("all of " + subject, status, data);
    AppAccess before = AppAccess.read(contracts, app, contracts.versions(app), isKms);
    send(change, status, before, before.with(status));
  }

  private <S extends Enum<S>> boolean isNeeded(String subject, S current, S wanted, S revoked) {
    owner.result().put("status", current.name());
    if (current == wanted) {
      owner.explain("done", subject + " is " + current + " already");
      return false;
    }
    if (current == revoked && command == StatusCommand.DEPRECATE) {
      throw new ToolException(
          subject + " is REVOKED, and deprecating it would lift the revocation. Nothing was sent");
    }
    return true;
  }

  private String versionCall(VersionListing version) {
    if (!isPlatform) {
      return OwnerCalls.setVersionStatus(app.id(), version.id(), command.ofVersion.ordinal());
    }
    return switch (command) {
      case REVOKE -> OwnerCalls.revokeVersion(app.id(), version.id());
      case DEPRECATE -> OwnerCalls.deprecateVersion(app.id(), version.id());
      case REINSTATE ->
          throw new ToolException(
              "The Nova platform's registry cannot enroll a version again. Build a new version in"
                  + " its portal. Nothing was sent");
    };
  }

  /** Returns the change, unless the registry would refuse it from this user. */
  private Change permitted(String subject, Enum<?> status, String data) {
    Change change =
        Change.call(command.word() + " " + subject + ", which becomes " + status, registry, data);
    if (!isPlatform) {
      owner.requireOwns(registry);
      return change;
    }
    String advice =
        status == AppStatus.REVOKED
            ? "Only the platform can revoke a whole app. Its owner can lock out all instances with"
                + " `registry deprecate --app "
                + app.id()
                + "`"
            : "If that is the platform's wallet, or the app is REVOKED, ask the platform";
    owner.requireAcceptedByPlatform(
        change, command.word() + " " + subject, listing.owner(), advice);
    return change;
  }

  private void send(Change change, Enum<?> status, AppAccess before, AppAccess after) {
    List<Instance> losing = before.acceptedOnlyHere(after);
    List<Instance> gaining = after.acceptedOnlyHere(before);
    show("locks out", "lose_access", losing);
    show("admits", "gain_access", gaining);
    boolean changesAccess = !losing.isEmpty() || !gaining.isEmpty();
    if (!changesAccess) {
      owner.explain("access", "no instance loses or gains access");
    }
    if (isKms) {
      checkNodes(before, after);
    }
    if (owner.change(change).isPresent()) {
      owner.result().put("status", status.name());
      String delay = isKms ? "KMS_NODE_TICK_SECONDS" : "REGISTRY_CACHE_TTL_SECONDS";
      String when = ". Nodes follow within " + delay + " after CHAIN_CONFIRMATIONS more blocks";
      owner.line("done", "it is " + status + (changesAccess ? when : ""));
    }
  }

  private void show(String label, String field, List<Instance> instances) {
    ArrayNode json = owner.result().putArray(field);
    for (Instance instance : instances) {
      owner.explain(label, "instance " + Descriptions.of(instance));
      json.add(Descriptions.json(instance));
    }
  }

  private void checkNodes(AppAccess before, AppAccess after) {
    int members = before.accepted().size();
    int remaining = after.accepted().size();
    if (members > 0 && remaining == 0) {
      requireForce(
          "This closes the last nodes of the KMS, so no app is served, and nodes in enclaves cannot"
              + " pass on the master secret. Move the nodes to another version first");
      return;
    }
    if (Math.abs(members - remaining) > 1) {
      owner.warn(
          ("this changes the number of members from %s to %s at once, which can stop writes or lose"
                  + " the latest ones. Unless it is an emergency, change one node at a time"
                  + " (docs/guide/members.md)")
              .formatted(members, remaining));
    }
    if (before.canSetHash() && !after.canSetHash()) {
      owner.warn(
          "no node stays on an ENROLLED version, so none can set the master secret's hash, as a"
              + " first start, a rotation or a recovery requires");
    }
  }

  private void requireForce(String danger) {
    require(isForced, danger + ". To do it anyway, add --force. Nothing was sent");
    owner.warn(danger);
  }
}
