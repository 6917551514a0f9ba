package io.novakms.registrar;

import static io.novakms.tool.Checks.require;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.registry.AppRecord;
import io.novakms.registry.AppStatus;
import io.novakms.registry.Instance;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.VersionListing;
import io.novakms.registry.VersionStatus;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The transactions of {@code register}, which adds instances or moves them to another version.
 *
 * <p>The contract cannot change an instance's version, and allows one ACTIVE instance for each
 * wallet. A move therefore stops the old instance, and then registers a new one.
 */
record InstanceRegistration(
    Owner owner, RegisterOptions options, ClusterSettings cluster, OwnedContracts contracts) {
  /** The transactions for one wallet. {@code stop} is present if the wallet moves. */
  private record Step(Wallet wallet, String url, Optional<Change> stop, Change register) {
    Stream<Change> changes() {
      return Stream.concat(stop.stream(), Stream.of(register));
    }
  }

  /**
   * Registers {@code instances} with app {@code id}. All are checked before the first is sent.
   *
   * @return whether the transactions were sent or unnecessary, and not only printed
   */
  boolean run(AppId id, List<NewInstance> instances) {
    AppRecord app = contracts.app(id);
    Map<NewInstance, Instance> former = new HashMap<>();
    for (NewInstance added : instances) {
      contracts.instance(added.wallet()).ifPresent(known -> former.put(added, known));
    }
    former.values().stream()
        .filter(known -> known.status() == InstanceStatus.ACTIVE)
        .forEach(known -> checkRegistered(known, app, instances.size()));
    VersionListing version = version(app);
    List<Step> steps = new ArrayList<>();
    for (NewInstance added : instances) {
      step(id, version, added, Optional.ofNullable(former.get(added))).ifPresent(steps::add);
    }
    new MemberUrls(owner, contracts, options.isForced())
        .requireFree(id, steps.stream().collect(Collectors.toMap(Step::wallet, Step::url)));
    checkAvailability(id, steps);
    return steps.isEmpty() || send(steps);
  }

  /** Returns nothing if the wallet is already registered as requested. */
  private Optional<Step> step(
      AppId app, VersionListing version, NewInstance added, Optional<Instance> former) {
    Optional<Instance> active = former.filter(known -> known.status() == InstanceStatus.ACTIVE);
    String kept =
        former
            .filter(known -> known.appId().equals(app) && (namesVersion() || active.isPresent()))
            .map(Instance::url)
            .orElse("");
    String url = added.url().orElse(kept);
    if (active.isEmpty() && url.isEmpty() && app.equals(cluster.app()) && !options.isNode()) {
      throw new ToolException(
          ("App %s is the KMS itself, so %s would be a member, and could fetch the master secret."
                  + " Name another app, or a node's --url. Nothing was sent")
              .formatted(app, added.wallet()));
    }
    if (active.isEmpty() || namesVersion() && !active.get().versionId().equals(version.id())) {
      Change register = registration(app, version, added, url);
      return Optional.of(new Step(added.wallet(), url, active.map(this::stop), register));
    }
    Instance known = active.get();
    require(
        NodeIdentity.hasKey(known, added.key()) && url.equals(kept),
        already(known)
            + ", with another key or URL: update changes those of a node. For an app, remove the"
            + " wallet and register it again");
    VersionListing current = contracts.version(app, known.versionId());
    owner.explain("done", already(known) + ", on " + Descriptions.of(current));
    return Optional.empty();
  }

  private boolean namesVersion() {
    return options.version().isPresent();
  }

  /**
   * A registered wallet is an error unless it is asked to move. Among several wallets it is
   * accepted, so that the same command continues after an interruption.
   */
  private void checkRegistered(Instance known, AppRecord app, int wallets) {
    require(
        known.appId().equals(app.id()),
        "%s, of app %s and not of app %s. Check --app, or remove the wallet first"
            .formatted(already(known), known.appId(), app.id()));
    require(
        namesVersion() || wallets > 1 || options.acceptsRegistered(),
        ("%s: update changes a node's URL and key, and register --version moves a wallet to"
                + " another version. It is on version %s, and the newest is %s")
            .formatted(already(known), known.versionId(), app.latestVersionId()));
  }

  private VersionListing version(AppRecord app) {
    require(
        app.latestVersionId().signum() > 0, "app " + app.id() + " has no version yet: enroll one");
    VersionListing version =
        options
            .version()
            .map(typed -> TypedVersion.find(contracts, app, typed))
            .orElseGet(() -> contracts.version(app.id(), app.latestVersionId()));
    String subject = Descriptions.of(version) + " of app " + app.id();
    require(
        version.status() != VersionStatus.REVOKED,
        subject
            + " is REVOKED, so nodes would refuse the instance. Name another with --version."
            + " Nothing was sent");
    if (version.status() == VersionStatus.DEPRECATED) {
      owner.warn(subject + " is DEPRECATED");
    }
    if (app.status() != AppStatus.ACTIVE) {
      owner.warn("app " + app.id() + " is " + app.status() + ", so nodes refuse its requests");
    }
    return version;
  }

  private Change registration(AppId app, VersionListing version, NewInstance added, String url) {
    // The registry's owner is recorded as the instance's operator.
    Wallet operator = contracts.owner(cluster.appRegistry());
    String subject = added.wallet() + (url.isEmpty() ? "" : " at " + Terminal.shown(url));
    return Change.call(
        "register %s as an instance of app %s, %s"
            .formatted(subject, app, Descriptions.of(version)),
        cluster.appRegistry(),
        OwnerCalls.registerInstance(app, version.id(), operator, url, added.key(), added.wallet()));
  }

  private Change stop(Instance known) {
    return Change.call(
        "stop instance " + known.id() + " of version " + known.versionId(),
        cluster.appRegistry(),
        OwnerCalls.setInstanceStatus(known.id(), InstanceStatus.STOPPED.ordinal()));
  }

  /** Says what the steps interrupt, and refuses to take several nodes out of the cluster. */
  private void checkAvailability(AppId app, List<Step> steps) {
    boolean moves = steps.stream().anyMatch(step -> step.stop().isPresent());
    boolean changesSeveralNodes = steps.size() > 1 && app.equals(cluster.app());
    if (moves && changesSeveralNodes) {
      throw new ToolException(
          "A node is not a member while it moves to another version, so move one node at a time,"
              + " and wait until it serves again. Nothing was sent");
    }
    if (moves) {
      owner.warn(
          app.equals(cluster.app())
              ? "the node is not a member between the two transactions, and may stay closed for one"
                  + " KMS_NODE_TICK_SECONDS longer. Move one node at a time"
              : "nodes may refuse a wallet between its two transactions, and for up to 10 seconds"
                  + " longer");
    } else if (changesSeveralNodes && !options.isForced() && hasMembersWithASecret(app)) {
      throw new ToolException(
          "Adding "
              + steps.size()
              + " members at once can stop writes or lose the latest ones, so add one node at a time (docs/guide/members.md). If no member runs, add --force. Nothing was sent");
    }
  }

  /** A recovery removes the lost members first, and may then register all new ones together. */
  private boolean hasMembersWithASecret(AppId app) {
    return contracts.masterSecretHash().isPresent()
        && !contracts.activeInstances(contracts.app(app)).isEmpty();
  }

  private boolean send(List<Step> steps) {
    List<Change> changes = steps.stream().flatMap(Step::changes).toList();
    if (!owner.hasKey()) {
      changes.forEach(owner::change);
      return false;
    }
    owner.agree(changes.stream().map(Change::what).toList());
    for (Step step : steps) {
      try {
        step.changes().forEach(owner::send);
      } catch (ToolException | KmsException e) {
        if (changes.size() > 1) {
          owner.warn(
              (step.stop().isPresent() ? "the move" : "the registration")
                  + " is unfinished, so "
                  + step.wallet()
                  + " may have no ACTIVE instance. Run the same command again to complete it");
        }
        throw e;
      }
    }
    return true;
  }

  private static String already(Instance known) {
    return known.wallet() + " is instance " + known.id() + " already";
  }
}
