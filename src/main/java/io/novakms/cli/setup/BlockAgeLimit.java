package io.novakms.cli.setup;

import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.Provider;
import io.novakms.tool.Machine;
import java.net.URI;
import java.util.Optional;

/**
 * The value that {@code init} gives {@code CHAIN_MAX_AGE_SECONDS}. Without a limit, a node never
 * notices that its provider has stalled.
 */
final class BlockAgeLimit {
  static final String SETTING = "CHAIN_MAX_AGE_SECONDS";
  static final String SECONDS = "120";

  private BlockAgeLimit() {}

  /**
   * Returns whether the limit suits the chain at {@code provider}. It does unless the provider says
   * that it makes blocks only on demand. Development chains have no TLS, so a provider with TLS is
   * not asked.
   */
  static boolean suits(URI provider) {
    if (!"http".equalsIgnoreCase(provider.getScheme())) {
      return true;
    }
    try (JsonRpc rpc = Machine.provider(Machine.world(Optional.empty()), provider)) {
      return !new Provider(rpc).minesOnDemand();
    } catch (ChainException e) {
      return true;
    }
  }
}
