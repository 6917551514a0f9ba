package io.novakms.wiring;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.auth.AttestedCallers;
import io.novakms.crypto.Eip191;
import io.novakms.handover.Handovers;
import io.novakms.handover.OriginRecords;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;

/** The parts of a node that verify the attestations of other nodes and of apps. */
@NodeScoped
final class AttestationGraph {
  final Handovers handovers;
  @Produces @Singleton final OriginRecords origins;
  @Produces @Singleton final AttestedCallers callers;

  @Inject
  AttestationGraph(LocalGraph node, RegistryBean registry, CallerGraph access) {
    Optional<String> root = node.config.secret().attestation().root();
    AttestationVerifier verifier =
        root.map(AttestationVerifier::new).orElseGet(AttestationVerifier::new);
    Eip191 signatures = new Eip191(node.crypto);
    this.handovers =
        new Handovers(
            node.config,
            node.tee,
            verifier,
            signatures,
            access.audit,
            node.clock,
            registry.facts::chainId);
    this.origins = handovers.origins();
    this.callers = new AttestedCallers(verifier, signatures, node.ticker);
  }
}
