package io.novakms.node;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of the TLS certificates that the node's server presents.
 *
 * @param expiry when the first certificate that clients need expires; empty if the server has no
 *     TLS listener, or the node cannot read its key store
 * @param problem why clients reject a certificate: {@code certificate_expired} or {@code
 *     certificate_not_yet_valid}; empty if every known certificate is valid
 * @param reloadFailed whether a key store file or {@code KMS_CA_FILE} holds something that could
 *     not be put into service
 * @param unmonitored whether the server may present a certificate that the node cannot monitor
 */
public record CertificateStatus(
    Optional<Instant> expiry, Optional<String> problem, boolean reloadFailed, boolean unmonitored) {
  /** The status of a server without a monitored certificate. */
  public static final CertificateStatus NONE =
      new CertificateStatus(Optional.empty(), Optional.empty(), false);

  /** Creates the status of certificates that are all monitored. */
  public CertificateStatus(
      Optional<Instant> expiry, Optional<String> problem, boolean reloadFailed) {
    this(expiry, problem, reloadFailed, false);
  }

  /** Combines the status of two listeners. */
  public CertificateStatus and(CertificateStatus other) {
    return new CertificateStatus(
        Stream.concat(expiry.stream(), other.expiry.stream()).min(Instant::compareTo),
        problem.or(other::problem),
        reloadFailed || other.reloadFailed,
        unmonitored || other.unmonitored);
  }
}
