package io.novakms.wiring;

import io.novakms.node.NodeObserver;
import jakarta.inject.Inject;

/** The public facts about a node's master secret, for its status and its metrics. */
@NodeScoped
final class SecretStatusGraph {
  final NodeObserver.Secret facts;

  @Inject
  SecretStatusGraph(
      LocalGraph node,
      RegistryBean registry,
      HeldSecret held,
      SecretBean secret,
      RotationGraph rotation,
      AttestationGraph attestation) {
    this.facts =
        new NodeObserver.Secret(
            held.holder::status,
            secret.continuity::standing,
            rotation.rotations::status,
            attestation.handovers);
    node.metrics.watch(registry.apps, held.holder::extractions, held.holder::dataKeys, node.tee);
    node.metrics.watch(held.custody);
    node.metrics.watch(attestation.handovers);
  }
}
