package io.novakms.registrar;

import io.novakms.crypto.WalletKey;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.AppStatus;
import io.novakms.tool.AppEntry;
import io.novakms.tool.OwnedContracts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the apps to which a former owner keeps rights after a handover of the contracts. */
final class FormerApps {
  private final OwnedContracts contracts;
  private final AppId kms;
  private final Optional<Wallet> former;
  private final Wallet receiver;
  private final boolean isPlatform;
  private final boolean canMoveApps;
  private final Wallet registryOwner;
  private final List<Kept> kept = new ArrayList<>();
  private final List<AppId> unchecked = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private Optional<String> doubt = Optional.empty();

  /** An app that needs a remedy, and the reason. */
  record Kept(AppEntry app, String reason) {}

  /**
   * The result of a search.
   *
   * @param unchecked the apps for which no node proved that it accepts or refuses the former key
   * @param doubt why {@code kept} may be incomplete
   */
  record Found(
      List<Kept> kept, List<AppId> unchecked, List<String> notes, Optional<String> doubt) {}

  FormerApps(Owner owner, Optional<Wallet> former, Wallet receiver) {
    this.contracts = owner.contracts();
    this.kms = contracts.kmsApp().orElse(AppId.CLUSTER);
    this.former = former;
    this.receiver = receiver;
    this.isPlatform = contracts.isPlatform();
    this.canMoveApps = contracts.canMoveApps();
    this.registryOwner =
        isPlatform ? Wallet.NOBODY : contracts.owner(owner.cluster().appRegistry());
  }

  /**
   * Reads the apps, and asks {@code nodes} about them if there is the former owner's {@code key}.
   */
  Found find(Optional<WalletKey> key, AdminCheck nodes) {
    List<AppEntry> apps = contracts.apps();
    if (isPlatform) {
      findOnPlatform(apps);
    } else if (canMoveApps && isFormer(registryOwner)) {
      apps.stream()
          .filter(app -> isFormer(app.listing().owner()))
          .forEach(app -> note(app, "will follow the registry"));
    } else {
      List<AppId> asked = apps.stream().filter(this::usesSecrets).map(AppEntry::id).toList();
      Map<AppId, Boolean> accepted = key.map(known -> nodes.accepts(known, asked)).orElse(Map.of());
      if (key.isPresent() && !accepted.keySet().containsAll(asked)) {
        asked.stream().filter(app -> !accepted.containsKey(app)).forEach(unchecked::add);
        doubt =
            Optional.of(
                "it is unknown whether the nodes still accept the former key. Run"
                    + " `nova-kms registry transfer` again when they serve");
      }
      apps.forEach(app -> judge(app, Optional.ofNullable(accepted.get(app.id()))));
    }
    return new Found(kept, unchecked, notes, doubt);
  }

  /** There an app's owner has rights in the registry itself, whatever the nodes say. */
  private void findOnPlatform(List<AppEntry> apps) {
    apps.stream()
        .filter(app -> isFormer(app.listing().owner()))
        .forEach(app -> kept.add(new Kept(app, "its owner does not change")));
    notes.add(
        "on the platform's registry, only the owners of apps are checked, and not their admins");
    if (former.isEmpty()) {
      doubt = Optional.of("the former owner may still own apps, which `registry apps` shows");
    }
  }

  private void judge(AppEntry app, Optional<Boolean> acceptsFormerKey) {
    Wallet appOwner = app.listing().owner();
    if (acceptsFormerKey.orElse(false)) {
      kept.add(new Kept(app, "the nodes accept " + former.orElseThrow() + " as its admin"));
      return;
    }
    boolean isRefused = acceptsFormerKey.isPresent() && isFormer(appOwner);
    if (isRefused || !isLeftBehind(appOwner)) {
      return;
    }
    if (usesSecrets(app)) {
      kept.add(
          new Kept(app, "its owner can replace its secrets, unless it has named other admins"));
    } else if (app.id().equals(kms)) {
      note(app, "keeps its owner. It is the KMS, which reads no secrets, so it needs no admins");
    } else {
      note(
          app,
          "keeps its owner, and is " + app.state().status() + ". Name admins if you reinstate it");
    }
  }

  /** In a registry that can't move apps, any other owner may be left from an earlier handover. */
  private boolean isLeftBehind(Wallet appOwner) {
    boolean changesHands = registryOwner.equals(receiver) || isFormer(registryOwner);
    return isFormer(appOwner) || changesHands && !canMoveApps && !appOwner.equals(receiver);
  }

  private boolean usesSecrets(AppEntry app) {
    return app.state().status() == AppStatus.ACTIVE && !app.id().equals(kms);
  }

  private boolean isFormer(Wallet wallet) {
    return former.equals(Optional.of(wallet));
  }

  private void note(AppEntry app, String text) {
    notes.add(AppBinding.describe(app.id(), app.listing()) + " " + text);
  }
}
