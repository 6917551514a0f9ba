package io.novakms.devnet;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Imitates how Helios reaches its provider: through the egress proxy, and over TLS with only the
 * authorities of one PEM file. It passes calls on unchanged, and verifies no blocks.
 */
final class LightClient {
  /** The provider's name, which only the egress proxy knows. */
  static final String PROVIDER = "provider.test";

  /** Where a program in the enclave finds the light client. */
  static final String URL = "http://127.0.0.1:18545";

  private static final Logger LOG = System.getLogger(LightClient.class.getName());
  private static final int HTTPS = 443;

  private final Proxy egress;
  private final SSLSocketFactory tls;

  private LightClient(Proxy egress, SSLSocketFactory tls) {
    this.egress = egress;
    this.tls = tls;
  }

  /** Serves at {@code port} until the process ends, unless the authorities can't be read. */
  static void start(int port, int egressPort, Path authorities) {
    try {
      Proxy egress = new Proxy(Proxy.Type.HTTP, Relay.port(egressPort));
      LightClient client = new LightClient(egress, trusting(authorities));
      ServerSocket listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
      Relay.start(() -> client.accept(listener));
    } catch (IOException | GeneralSecurityException e) {
      LOG.log(Level.WARNING, "the light client can't start: " + e);
    }
  }

  private static SSLSocketFactory trusting(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(file)) {
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("authority-" + store.size(), one);
      }
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  private void accept(ServerSocket listener) {
    while (!listener.isClosed()) {
      try {
        Socket node = listener.accept();
        Relay.start(() -> connect(node));
      } catch (IOException e) {
        Relay.pauseAfterFailedAccept();
      }
    }
  }

  private void connect(Socket node) {
    try (node;
        Socket tunnel = new Socket(egress)) {
      tunnel.connect(InetSocketAddress.createUnresolved(PROVIDER, HTTPS));
      Socket provider = tls.createSocket(tunnel, PROVIDER, HTTPS, true);
      Relay.start(() -> copy(provider, node));
      copy(node, provider);
    } catch (IOException e) {
      // The node sees its connection end.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // Closing the socket also ends the other direction.
    }
  }
}
