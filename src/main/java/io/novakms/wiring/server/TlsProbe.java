package io.novakms.wiring.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Reads the certificates that a listener of this server presents, even if they have expired. It
 * trusts none of them, and ends the handshake as soon as it has them.
 */
final class TlsProbe implements X509TrustManager {
  private static final int TIMEOUT_MILLIS = 5_000;

  private List<X509Certificate> presented = List.of();

  private TlsProbe() {}

  /**
   * Returns the chain, with the server's own certificate first. A wildcard address means loopback.
   */
  static List<X509Certificate> chainAt(InetSocketAddress listener)
      throws IOException, GeneralSecurityException {
    boolean isWildcard = !listener.isUnresolved() && listener.getAddress().isAnyLocalAddress();
    InetSocketAddress target =
        isWildcard
            ? new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getPort())
            : listener;
    TlsProbe probe = new TlsProbe();
    SSLContext context = SSLContext.getInstance("TLS", "SunJSSE");
    context.init(new KeyManager[0], new TrustManager[] {probe}, null);
    try (Socket plain = new Socket(Proxy.NO_PROXY)) {
      plain.connect(target, TIMEOUT_MILLIS);
      plain.setSoTimeout(TIMEOUT_MILLIS);
      Socket tls =
          context
              .getSocketFactory()
              .createSocket(plain, target.getHostString(), target.getPort(), true);
      ((SSLSocket) tls).startHandshake();
    } catch (IOException e) {
      if (probe.presented.isEmpty()) {
        throw e;
      }
    }
    return probe.presented;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    presented = List.of(chain);
    throw new CertificateException("the probe only reads certificates");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("the probe has no clients");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
