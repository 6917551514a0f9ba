package io.novakms.transport;

import io.novakms.config.Egress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What connections to peers and to providers of the chain have in common.
 *
 * @param egress which of them go through a proxy
 * @param tls whom they trust
 */
public record Outbound(Egress egress, TrustedAuthorities tls) {
  /**
   * As the settings have it.
   *
   * @param caCertificates {@code KMS_CA_FILE}: further authorities to trust
   * @param isBundled recognizes entries of {@code javax.net.ssl.trustStore} that came with the
   *     server, which are not trusted
   * @throws IllegalArgumentException where that file is of no use
   */
  public static Outbound open(
      Egress egress, Optional<Path> caCertificates, Predicate<X509Certificate> isBundled) {
    return new Outbound(egress, new TrustedAuthorities(caCertificates, isBundled));
  }
}
