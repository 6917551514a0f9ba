package io.novakms.client;

import java.util.Optional;
import java.util.function.Supplier;

/** The client that the app's settings describe, created when it is first needed. */
final class ConfiguredCluster implements Supplier<NovaKms> {
  private final ClientSettings settings;
  private NovaKms kms;
  private boolean isReleased;
  private Optional<Boolean> consistent = Optional.empty();

  ConfiguredCluster(ClientSettings settings) {
    this.settings = settings;
  }

  /**
   * Returns the client.
   *
   * @throws IllegalStateException if there are no settings
   */
  @Override
  public synchronized NovaKms get() {
    if (kms == null) {
      if (!settings.areThere()) {
        throw new IllegalStateException(
            "a property of Nova KMS needs nova-kms.client.via (NOVA_KMS_CLIENT_VIA), which is nodes"
                + " or capsule; to run without a cluster, set the property itself as a system"
                + " property or an environment variable");
      }
      consistent = settings.configConsistent();
      kms = settings.connect();
      if (isReleased) {
        kms.close();
      }
    }
    return consistent.map(kms::consistent).orElse(kms);
  }

  /**
   * Closes the client, if there is one. A later {@link #get}, as from a bean's destructor, returns
   * a closed client, which works but keeps no threads between calls.
   */
  synchronized void release() {
    isReleased = true;
    if (kms != null) {
      kms.close();
      kms = null;
    }
  }
}
