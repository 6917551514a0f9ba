package io.novakms.custodian;

import io.novakms.secret.custody.Purpose;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The options of {@code give}, apart from its {@link NodeTarget}.
 *
 * @param rpc a provider of the chain that the custodian trusts
 * @param movedTo the cluster's settings file, if the cluster has moved to other contracts
 * @param isConfirmed whether to send the share without asking
 */
public record GiveOptions(
    Path custodyFile,
    Path keyFile,
    URI rpc,
    Optional<Path> movedTo,
    Purpose purpose,
    boolean isConfirmed) {
  /** Hides the provider's URL, which often contains an API key. */
  @Override
  public String toString() {
    return "GiveOptions[" + purpose + "]";
  }
}
