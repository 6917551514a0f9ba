package io.novakms.wiring;

import io.novakms.registry.AppDirectory;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncContext;
import jakarta.inject.Inject;

/** Gives the warm-up what it needs of a node, without exposing the node's other parts. */
@NodeScoped
public final class WarmUpGraph {
  private final LocalGraph node;
  private final AppDirectory registry;
  private final SyncContext context;

  @Inject
  WarmUpGraph(LocalGraph node, RegistryBean registry, PeerGraph peers) {
    this.node = node;
    this.registry = registry.chain;
    this.context = peers.context;
  }

  /** Returns empty parts under {@code secret}, in which {@code directory} replaces the registry. */
  public ScratchParts newParts(VerifiedSecret secret, AppDirectory directory) {
    return ScratchParts.of(node, context, secret, directory);
  }

  /** Looks this node up in the registry as if it were a caller, without a cache. */
  public void findSelf() {
    registry.find(node.tee.wallet());
  }
}
