package io.novakms.transport;

import io.novakms.config.Egress;

/**
 * What connections to peers and to providers of the chain have in common.
 *
 * @param egress which of them go through a proxy
 * @param tls whom they trust
 */
public record Outbound(Egress egress, TrustedAuthorities tls) {}
