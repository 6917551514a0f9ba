package io.novakms.acceptance;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;

/** Clients that ask a node for nonces without a pause, each time with a full TLS handshake. */
final class TlsLoad implements AutoCloseable {
  private static final int CLIENTS = 2;
  private static final byte[] REQUEST =
      "GET /nonce HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
          .getBytes(StandardCharsets.US_ASCII);

  private final SingleNode node;
  private final List<Failure> failures = new CopyOnWriteArrayList<>();
  private final AtomicReference<Success> latest =
      new AtomicReference<>(new Success(Instant.MIN, Instant.MIN));
  private final List<Thread> clients;
  private volatile boolean isOver;

  /** A request that was not answered with 200. */
  record Failure(Instant began, Instant ended, String cause) {}

  private record Success(Instant began, Instant certificateExpiry) {}

  /** Starts the clients. */
  TlsLoad(SingleNode node) {
    this.node = node;
    this.clients = Stream.generate(() -> new Thread(this::run)).limit(CLIENTS).toList();
    clients.forEach(Thread::start);
  }

  /** Waits for a request that begins from now on to succeed; returns its certificate's expiry. */
  Instant awaitNextCertificate() {
    Instant now = Instant.now();
    return await()
        .atMost(SingleNode.SOON)
        .pollInterval(Duration.ofMillis(10))
        .until(latest::get, success -> success.began().isAfter(now))
        .certificateExpiry();
  }

  /** Returns the requests that have failed so far. */
  List<Failure> failures() {
    return List.copyOf(failures);
  }

  @Override
  public void close() {
    isOver = true;
    await().atMost(SingleNode.SOON).until(() -> clients.stream().noneMatch(Thread::isAlive));
  }

  private void run() {
    while (!isOver) {
      Instant began = Instant.now();
      try {
        latest.set(new Success(began, request()));
      } catch (IOException e) {
        failures.add(new Failure(began, Instant.now(), e.toString()));
      }
    }
  }

  /** A new context has no session to resume, so it verifies the certificate. */
  private Instant request() throws IOException {
    URI url = node.server().url();
    try (SSLSocket socket =
        (SSLSocket)
            node.authority()
                .trustingContext()
                .getSocketFactory()
                .createSocket(url.getHost(), url.getPort())) {
      socket.setSoTimeout((int) SingleNode.SOON.toMillis());
      socket.getOutputStream().write(REQUEST);
      String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
      if (!status.equals("HTTP/1.1 200")) {
        throw new IOException("the response began with " + status);
      }
      X509Certificate served = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return served.getNotAfter().toInstant();
    }
  }
}
