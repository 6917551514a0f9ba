package io.novakms.wiring;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.audit.AuditLog;
import io.novakms.auth.AttestedCallers;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.Eip191;
import io.novakms.handover.Handovers;
import io.novakms.model.Ticker;
import io.novakms.tee.Tee;
import java.math.BigInteger;
import java.time.Clock;
import java.util.function.Supplier;

/** The parts of a node that verify the attestations of other nodes and of apps. */
final class AttestationGraph {
  final Handovers handovers;
  final AttestedCallers callers;

  AttestationGraph(
      KmsConfig config,
      Tee tee,
      Eip191 signatures,
      AuditLog audit,
      Clock clock,
      Ticker ticker,
      Supplier<BigInteger> chainId) {
    AttestationVerifier verifier =
        config
            .secret()
            .attestation()
            .root()
            .map(AttestationVerifier::new)
            .orElseGet(AttestationVerifier::new);
    this.handovers = new Handovers(config, tee, verifier, signatures, audit, clock, chainId);
    this.callers = new AttestedCallers(verifier, signatures, ticker);
  }
}
