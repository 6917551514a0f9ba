package io.novakms.transport;

import java.security.cert.X509Certificate;
import okhttp3.internal.tls.OkHostnameVerifier;

/** Matches certificates with hosts, by the same code as this node's connections to its peers. */
public final class HostNames {
  private HostNames() {}

  /** Returns whether {@code certificate} names the host of a URL, a DNS name or an IP address. */
  public static boolean matches(X509Certificate certificate, String host) {
    return OkHostnameVerifier.INSTANCE.verify(host.replaceAll("[\\[\\]]", ""), certificate);
  }
}
