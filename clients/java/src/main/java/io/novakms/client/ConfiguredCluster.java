package io.novakms.client;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Supplier;

/** The client that the app's settings describe, created when it is first needed. */
final class ConfiguredCluster implements Supplier<Optional<NovaKms>> {
  private final ClientSettings settings;
  private NovaKms kms;
  private Optional<Boolean> consistent = Optional.empty();
  private boolean hasWarned;

  ConfiguredCluster(ClientSettings settings) {
    this.settings = settings;
  }

  /** Returns empty if there are no settings, and logs that once. */
  @Override
  public synchronized Optional<NovaKms> get() {
    if (kms == null && settings.areThere()) {
      consistent = settings.configConsistent();
      kms = settings.connect();
    }
    if (kms == null && !hasWarned) {
      hasWarned = true;
      System.getLogger(NovaKmsConfigSource.class.getName())
          .log(
              Level.WARNING,
              "A property of Nova KMS was requested, but the config source is off. Set"
                  + " nova-kms.client.via (NOVA_KMS_CLIENT_VIA) to nodes or capsule.");
    }
    return Optional.ofNullable(kms)
        .map(client -> consistent.map(client::consistent).orElse(client));
  }

  /** Closes the client, if there is one. A later {@link #get} creates another. */
  synchronized void release() {
    if (kms != null) {
      kms.close();
      kms = null;
    }
  }
}
