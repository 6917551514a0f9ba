package io.novakms.http.guard;

import io.novakms.audit.AuditLog;
import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.Channels;
import io.novakms.auth.NonceStore;
import io.novakms.auth.ResponseSigner;
import io.novakms.metrics.NodeMetrics;
import io.novakms.tee.Envelopes;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;

/** The parts of a node that the shared steps of both guards use. */
@Dependent
public record GuardParts(
    CallerAuthentication authentication,
    Envelopes envelopes,
    Bindings bindings,
    Channels channels,
    ResponseSigner signer,
    NonceStore nonces,
    AuditLog log,
    NodeMetrics metrics) {
  /** Creates the parts of this node. */
  @Inject
  public GuardParts {}
}
