package io.novakms.wiring.server;

import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Runs a TLS handshake in memory, because a key store can hold keys that the same Java can't use
 * for TLS. It shows only that the key works, and not that anyone trusts its certificate.
 */
final class TrialHandshake {
  /** More than a handshake takes, in which each round moves one record in each direction. */
  private static final int MAX_ROUNDS = 100;

  private static final int BUFFER_BYTES = 1 << 17;

  private TrialHandshake() {}

  /** Returns whether a client of this Java completes a handshake with {@code identity}. */
  static boolean succeeds(TlsIdentity identity) throws GeneralSecurityException {
    SSLEngine server = identity.newContext().createSSLEngine();
    server.setUseClientMode(false);
    SSLContext clients = SSLContext.getInstance("TLS", "SunJSSE");
    clients.init(new KeyManager[0], new TrustManager[] {new InsecureTrustInAnyServer()}, null);
    SSLEngine client = clients.createSSLEngine();
    client.setUseClientMode(true);
    // The JVM's restrictions for outbound connections say nothing about the node's callers.
    client.setEnabledProtocols(server.getEnabledProtocols());
    client.setEnabledCipherSuites(server.getEnabledCipherSuites());
    try {
      return completes(client, server);
    } catch (SSLException e) {
      return false;
    }
  }

  private static boolean completes(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer plaintext = ByteBuffer.allocate(BUFFER_BYTES);
    client.beginHandshake();
    server.beginHandshake();
    for (int round = 0; round < MAX_ROUNDS; round++) {
      advance(client, toClient, toServer, plaintext);
      advance(server, toServer, toClient, plaintext);
      if (isEstablished(client) && isEstablished(server)) {
        return true;
      }
    }
    return false;
  }

  private static void advance(SSLEngine side, ByteBuffer in, ByteBuffer out, ByteBuffer plaintext)
      throws SSLException {
    side.unwrap(in.flip(), plaintext);
    in.compact();
    for (Runnable task = side.getDelegatedTask(); task != null; task = side.getDelegatedTask()) {
      task.run();
    }
    side.wrap(ByteBuffer.allocate(0), out);
  }

  private static boolean isEstablished(SSLEngine side) {
    return side.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING && !side.isInboundDone();
  }

  /** Accepts any chain. It is used only for this handshake, which carries no data. */
  private static final class InsecureTrustInAnyServer extends X509ExtendedTrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
