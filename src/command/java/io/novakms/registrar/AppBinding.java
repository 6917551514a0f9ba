package io.novakms.registrar;

import io.novakms.disk.Presence;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.AppListing;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.Optional;

/** {@code set-app}: binds a {@code KMSRegistry} to its app, which can be done only once. */
public record AppBinding(Owner owner, boolean acceptsUnlinked) {
  /** Describes an app so that its owner recognizes it. */
  static String describe(AppId app, AppListing listing) {
    return "app %s ('%s', of %s)"
        .formatted(app, Terminal.shown(listing.metadata()), listing.owner());
  }

  static String change(AppId app, AppListing listing) {
    return "bind KMSRegistry to " + describe(app, listing) + ", permanently";
  }

  /** Binds {@code app}, and adds it to the settings file if there is one. */
  public void run(AppId app, Optional<Path> settingsFile) {
    Wallet kms = owner.cluster().kmsRegistry();
    Optional<AppId> bound = owner.contracts().kmsApp();
    if (bound.isPresent() && !bound.get().equals(app)) {
      throw new ToolException(
          kms + " is permanently bound to app " + bound.get() + ". Deploy a new KMSRegistry");
    }
    if (bound.isEmpty() && !bind(app, kms)) {
      return;
    }
    owner.result().put("kms_app_id", app.value());
    Optional<Path> file = settingsFile.filter(Presence::mayBeFile);
    file.ifPresent(path -> ClusterSettings.addApp(path, app));
    String place = file.map(path -> " is in " + path).orElse(" belongs in the settings");
    owner.line("done", "KMS_APP_ID=" + app + place);
  }

  /** Returns whether the transaction was sent, and not only printed. */
  private boolean bind(AppId app, Wallet kms) {
    AppListing listing = owner.contracts().listing(app);
    if (!listing.dappContract().equals(kms) && !acceptsUnlinked) {
      throw new ToolException(
          ("The contract of %s is %s, not this KMSRegistry, %s. Check the id. If it is correct,"
                  + " add --unlinked. Nothing was sent")
              .formatted(describe(app, listing), listing.dappContract(), kms));
    }
    owner.requireOwns(kms);
    Change change = Change.call(change(app, listing), kms, OwnerCalls.setKmsAppId(app));
    return owner.change(change).isPresent();
  }
}
