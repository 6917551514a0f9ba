package io.novakms.node;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of the TLS certificates that the node's server presents.
 *
 * @param expiry when the first certificate that clients need expires; empty if the server has no
 *     TLS listener, or the node cannot read its key store
 * @param renewal when the first of those certificates is due for renewal
 * @param problem why clients reject a certificate: {@code certificate_expired} or {@code
 *     certificate_not_yet_valid}; empty if every known certificate is valid
 * @param reloadFailed whether a key store file or {@code KMS_CA_FILE} holds something that could
 *     not be put into service
 * @param unmonitored whether the server may present a certificate that the node cannot monitor
 */
public record CertificateStatus(
    Optional<Instant> expiry,
    Optional<Instant> renewal,
    Optional<String> problem,
    boolean reloadFailed,
    boolean unmonitored) {
  /** The status of a server without a monitored certificate. */
  public static final CertificateStatus NONE = unknown(false, false);

  /** Returns a status that describes no certificate. */
  public static CertificateStatus unknown(boolean reloadFailed, boolean unmonitored) {
    return new CertificateStatus(
        Optional.empty(), Optional.empty(), Optional.empty(), reloadFailed, unmonitored);
  }

  /** Combines the status of two listeners. */
  public CertificateStatus and(CertificateStatus other) {
    return new CertificateStatus(
        Stream.concat(expiry.stream(), other.expiry.stream()).min(Instant::compareTo),
        Stream.concat(renewal.stream(), other.renewal.stream()).min(Instant::compareTo),
        problem.or(other::problem),
        reloadFailed || other.reloadFailed,
        unmonitored || other.unmonitored);
  }
}
