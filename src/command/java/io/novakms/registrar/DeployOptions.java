package io.novakms.registrar;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The options of {@code deploy}.
 *
 * @param providers the chain's providers
 * @param settingsFile the cluster's settings file, which must not exist yet
 * @param appRegistry an existing registry, beside which only {@code KMSRegistry} is deployed
 * @param app the KMS's app in that registry
 * @param acceptsUnlinked whether that app may name another contract
 */
public record DeployOptions(
    List<URI> providers,
    Path settingsFile,
    Optional<Wallet> appRegistry,
    Optional<AppId> app,
    boolean acceptsUnlinked) {
  /** Hides the providers' URLs, which often contain an API key. */
  @Override
  public String toString() {
    return "DeployOptions[" + settingsFile + "]";
  }
}
