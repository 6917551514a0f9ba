package io.novakms.registrar;

import io.novakms.crypto.WalletKey;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.AppEntry;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;

/**
 * Says how far a handover has come: who owns the contracts, and which apps a former owner still
 * administers. The chain shows only who owns an app. With the former key, it also asks the nodes.
 */
record HandoverReport(Owner owner, AdminCheck nodes) {
  static final String UNFINISHED = "unfinished";
  static final String DELAY =
      "Nodes follow within REGISTRY_CACHE_TTL_SECONDS after CHAIN_CONFIRMATIONS more blocks";

  /**
   * Prints the state, and puts the {@code outcome} into the result.
   *
   * @param former the wallet that hands over; empty if the command can't know it any more
   * @param isPending whether the receiver has yet to accept
   */
  void show(Optional<Wallet> former, Wallet receiver, boolean isPending) {
    boolean hasContracts =
        showContracts().stream()
            .allMatch(one -> one.belongsTo(receiver) && one.offeredTo().isEmpty());
    Optional<WalletKey> formerKey = owner.key().filter(key -> !key.wallet().equals(receiver));
    FormerApps.Found apps = new FormerApps(owner, former, receiver).find(formerKey, nodes);
    showApps(apps);
    if (isPending) {
      conclude("pending", "nothing changes until " + receiver + " accepts, with `registry accept`");
    } else if (!hasContracts) {
      conclude(
          UNFINISHED,
          "a contract belongs or is offered to another wallet than "
              + receiver
              + ". Its owner must run `registry transfer`, or `registry transfer --cancel`");
    } else if (!apps.kept().isEmpty()) {
      conclude(UNFINISHED, "the apps above are not known to be safe from a former owner");
    } else if (apps.doubt().isPresent()) {
      conclude(UNFINISHED, apps.doubt().get());
    } else {
      String evidence =
          formerKey
              .map(key -> "No app was found that " + key.wallet() + " administers")
              .orElse(DELAY);
      conclude("finished", receiver + " is the owner. " + evidence);
    }
    if (!isPending && formerKey.isEmpty()) {
      owner.explain(
          "next",
          "the chain does not show the admins that apps have named. To ask the nodes, run"
              + " `nova-kms registry transfer "
              + receiver
              + "` again with the former key");
    }
  }

  /** Reads, prints and returns the owner of each contract. */
  List<Ownership> showContracts() {
    List<Ownership> all = Ownership.read(owner);
    for (Ownership one : all) {
      owner.explain("contract", one.describe());
      owner
          .result()
          .withArray("contracts")
          .addObject()
          .put("name", one.kind().contract())
          .put("address", one.address().address())
          .put("owner", one.owner().address())
          .put("offered_to", one.offeredTo().map(Wallet::address).orElse(null));
    }
    return all;
  }

  /** Returns the lines that say how to take an app from a former owner. */
  List<String> remedy() {
    String cause;
    if (owner.contracts().isPlatform()) {
      cause =
          "On the Nova platform, an app's owner may also change its versions and stop its"
              + " instances, so ask the platform to change the owner.";
    } else if (owner.contracts().canMoveApps()) {
      cause =
          "The registry's owner moves an app with `registry transfer ADDRESS --app ID`. "
              + DELAY
              + ".";
    } else {
      cause = "In a registry that release 1.4.0 or earlier deployed, an app keeps its first owner.";
    }
    return List.of(
        cause,
        "Name each app's admins, who replace its owner and its earlier admins:",
        "  nova-kms secret admins ADDRESS --app ID --app-keys DIR",
        "If you have no instance's keys, see docs/guide/departure.md#apps-that-did-not-follow");
  }

  private void showApps(FormerApps.Found apps) {
    ArrayNode json = owner.result().putArray("remaining_apps");
    for (FormerApps.Kept kept : apps.kept()) {
      AppEntry app = kept.app();
      owner.explain("remains", AppBinding.describe(app.id(), app.listing()) + ": " + kept.reason());
      json.addObject()
          .put("id", app.id().value())
          .put("name", app.listing().metadata())
          .put("owner", app.listing().owner().address())
          .put("reason", kept.reason());
    }
    String label = "remedy";
    for (String line : apps.kept().isEmpty() ? List.<String>of() : remedy()) {
      owner.explain(label, line);
      label = "";
    }
    ArrayNode unchecked = owner.result().putArray("unchecked_apps");
    for (AppId app : apps.unchecked()) {
      unchecked.add(app.value());
      owner.explain(
          "unknown",
          "app " + app + " was not checked: no node proved that it refuses the former key");
    }
    apps.notes().forEach(note -> owner.explain("note", note));
  }

  private void conclude(String outcome, String text) {
    owner.result().put("outcome", outcome);
    owner.explain(outcome, text);
  }
}
