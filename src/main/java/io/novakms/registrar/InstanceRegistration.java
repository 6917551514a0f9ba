package io.novakms.registrar;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.registry.AppRecord;
import io.novakms.registry.AppStatus;
import io.novakms.registry.Instance;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.OwnedContracts;
import io.novakms.registry.VersionListing;
import io.novakms.registry.VersionStatus;
import io.novakms.registry.tx.OwnerCalls;
import io.novakms.tool.Arguments;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.util.List;
import java.util.Optional;

/**
 * The transactions of {@code register}, which adds an instance or moves one to another version.
 *
 * <p>The contract cannot change an instance's version, and allows one ACTIVE instance for each
 * wallet. A move therefore stops the old instance, and then registers a new one.
 */
record InstanceRegistration(
    Owner owner, Arguments arguments, ClusterSettings cluster, OwnedContracts contracts) {
  /**
   * Registers {@code identity} as an instance of app {@code id}.
   *
   * @param url where it listens; if empty, it keeps the URL of its former instance of this app
   * @return whether the transactions were sent or unnecessary, and not only printed
   */
  boolean run(AppId id, NodeIdentity identity, Optional<String> url) {
    AppRecord app = contracts.app(id);
    Optional<Instance> former = contracts.instance(identity.wallet());
    Optional<Instance> active = former.filter(known -> known.status() == InstanceStatus.ACTIVE);
    active.ifPresent(known -> requireMove(known, app));
    VersionListing version = version(app);
    String kept =
        former
            .filter(known -> known.appId().equals(id) && arguments.value("--version").isPresent())
            .map(Instance::url)
            .orElse("");
    Change register = registration(id, version, identity, url.orElse(kept));
    if (active.isEmpty()) {
      return owner.change(register).isPresent();
    }
    Instance known = active.get();
    if (!known.versionId().equals(version.id())) {
      return move(known, register);
    }
    if (!identity.hasKeyOf(known) || !url.orElse(kept).equals(kept)) {
      throw new ToolException(
          already(known)
              + ", with another key or URL: update changes those of a node. For an app, remove the"
              + " wallet and register it again");
    }
    owner.explain("done", already(known) + ", on " + Descriptions.of(version));
    return true;
  }

  /** A script that repeats {@code register} must not move a wallet without asking for it. */
  private void requireMove(Instance known, AppRecord app) {
    if (!known.appId().equals(app.id())) {
      throw new ToolException(
          already(known)
              + ", of app "
              + known.appId()
              + " and not of app "
              + app.id()
              + ". Check --app, or remove the wallet first");
    }
    if (arguments.value("--version").isEmpty()) {
      throw new ToolException(
          already(known)
              + ": update changes a node's URL and key, and register --version moves a wallet to"
              + " another version. It is on version "
              + known.versionId()
              + ", and the newest is "
              + app.latestVersionId());
    }
  }

  private VersionListing version(AppRecord app) {
    if (app.latestVersionId().signum() == 0) {
      throw new ToolException("app " + app.id() + " has no version yet: enroll one");
    }
    VersionListing version =
        arguments
            .value("--version")
            .map(typed -> TypedVersion.find(contracts, app, typed))
            .orElseGet(() -> contracts.version(app.id(), app.latestVersionId()));
    String subject = Descriptions.of(version) + " of app " + app.id();
    if (version.status() == VersionStatus.REVOKED) {
      throw new ToolException(
          subject
              + " is REVOKED, so nodes would refuse the instance. Name another with --version."
              + " Nothing was sent");
    }
    if (version.status() == VersionStatus.DEPRECATED) {
      owner.warn(subject + " is DEPRECATED");
    }
    if (app.status() != AppStatus.ACTIVE) {
      owner.warn("app " + app.id() + " is " + app.status() + ", so nodes refuse its requests");
    }
    return version;
  }

  private Change registration(
      AppId app, VersionListing version, NodeIdentity identity, String url) {
    // The registry's owner is recorded as the instance's operator.
    Wallet operator = contracts.owner(cluster.appRegistry());
    return Change.call(
        "register "
            + identity.wallet()
            + (url.isEmpty() ? "" : " at " + Terminal.shown(url))
            + " as an instance of app "
            + app
            + ", "
            + Descriptions.of(version),
        cluster.appRegistry(),
        OwnerCalls.registerInstance(
            app, version.id(), operator, url, identity.key(), identity.wallet()));
  }

  private boolean move(Instance known, Change register) {
    Change stop =
        Change.call(
            "stop instance " + known.id() + " of version " + known.versionId(),
            cluster.appRegistry(),
            OwnerCalls.setInstanceStatus(known.id(), InstanceStatus.STOPPED.ordinal()));
    owner.warn(
        known.appId().equals(cluster.app())
            ? "the node is not a member between the two transactions, and may stay closed for one"
                + " KMS_NODE_TICK_SECONDS longer. Move one node at a time"
            : "nodes may refuse this wallet between the two transactions, and for up to 10 seconds"
                + " longer");
    if (!owner.hasKey()) {
      owner.change(stop);
      owner.change(register);
      return false;
    }
    owner.agree(List.of(stop.what(), register.what()));
    try {
      owner.send(stop);
      owner.send(register);
    } catch (ToolException | KmsException e) {
      owner.warn(
          "the move is unfinished, so "
              + known.wallet()
              + " may have no ACTIVE instance. Run the same command again to complete it");
      throw e;
    }
    return true;
  }

  private static String already(Instance known) {
    return known.wallet() + " is instance " + known.id() + " already";
  }
}
