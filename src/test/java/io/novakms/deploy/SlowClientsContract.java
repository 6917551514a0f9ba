package io.novakms.deploy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.hostile.Attack;
import io.novakms.hostile.HostileClient;
import io.novakms.journal.BackupTransfers;
import io.novakms.testing.LocalServer;
import io.novakms.testing.RawHttp;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What every shipped front does with stalled and slow clients. The server behind it has few threads
 * and no time-outs, so it stays blocked for as long as the front lets a client block it. A real
 * node adds its own time-outs to those of the front.
 */
public abstract class SlowClientsContract {
  /** How many requests the server handles at once. */
  protected static final int CAPACITY = 4;

  /** A chunk of a backup is encoded in Base64, and then in hex. */
  protected static final int CHUNK_BYTES = BackupTransfers.CHUNK_BYTES * 8 / 3 + 4096;

  /** The command waits 90 seconds for a chunk. */
  private static final Duration SLOW_TRANSFER = Duration.ofSeconds(70);

  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final int STALLED = 2 * CAPACITY;
  private static final int PIECE_BYTES = 4096;

  /** Their responses are more than the buffers of a connection on loopback hold. */
  private static final int PIPELINED = 8;

  private final AtomicInteger requests = new AtomicInteger();

  @TempDir private Path directory;
  @AutoClose private LocalServer server;
  private CertificateAuthority authority;
  private URI front;

  /** Returns a server of the kind to which the front connects. */
  protected abstract LocalServer newServer(CertificateAuthority issuer) throws Exception;

  /** Starts the front before the server at {@code port}, and returns the front's URL. */
  protected abstract URI startFront(Path files, CertificateAuthority issuer, int port)
      throws Exception;

  /** Returns the least size of the responses that stalled clients do not read. */
  protected abstract int stalledResponseBytes();

  @BeforeEach
  void start() throws Exception {
    authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    server =
        newServer(authority)
            .withThreads(CAPACITY)
            .route("/status", 200, "{}")
            .route("/openapi.json", exchange -> respond(exchange, nextResponseBytes()))
            .route("/", exchange -> respond(exchange, CHUNK_BYTES))
            .start();
    front = startFront(directory, authority, server.port());
  }

  @Test
  void stalledDownloadsDoNotBlockOtherClients() {
    try (Attack stalled = otherClient().unread(STALLED, PIPELINED)) {
      await().atMost(DEADLINE).until(() -> requests.get() >= STALLED);

      assertServedBeside(stalled);
    }
  }

  @Test
  void stalledUploadsDoNotReachTheServer() {
    try (Attack stalled = otherClient().slowBodies(STALLED)) {
      assertServedBeside(stalled);

      assertThat(requests).hasValue(0);
    }
  }

  /** With HTTP/2, the firewall's limit of connections would not limit a client's requests. */
  @Test
  void connectionCarriesOneRequestAtATime() {
    assertThat(otherClient().findsHttp2()).isFalse();
  }

  @Test
  @Tag("long")
  void chunkOfABackupIsDownloadedOverASlowLink() throws Exception {
    try (Socket link = connect()) {
      link.getOutputStream().write(head("/admin/download", 0));
      InputStream response = link.getInputStream();
      AtomicInteger received = new AtomicInteger();

      slowly(() -> received.addAndGet(response.readNBytes(PIECE_BYTES).length));

      assertThat(received.get() + response.readAllBytes().length).isGreaterThan(CHUNK_BYTES);
    }
  }

  @Test
  @Tag("long")
  void chunkOfABackupIsUploadedOverASlowLink() throws Exception {
    try (Socket link = connect()) {
      link.getOutputStream().write(head("/admin/upload", CHUNK_BYTES / PIECE_BYTES * PIECE_BYTES));

      slowly(() -> link.getOutputStream().write(new byte[PIECE_BYTES]));

      assertThat(link.getInputStream().readNBytes(12)).asString(US_ASCII).endsWith(" 200");
    }
  }

  private interface Piece {
    void transfer() throws IOException;
  }

  /** Transfers the pieces of one chunk at the rate of the slow link. */
  private static void slowly(Piece piece) throws IOException, InterruptedException {
    int pieces = CHUNK_BYTES / PIECE_BYTES;
    for (int i = 0; i < pieces; i++) {
      piece.transfer();
      Thread.sleep(SLOW_TRANSFER.toMillis() / pieces);
    }
  }

  /**
   * Varies the size. If a socket's buffer held a whole number of responses, every client would
   * stall between two of them, where it blocks nothing even without the front's buffer.
   */
  private int nextResponseBytes() {
    return stalledResponseBytes() + requests.get() % STALLED * (64 << 10);
  }

  private void respond(HttpExchange exchange, int bytes) throws IOException {
    requests.incrementAndGet();
    exchange.getRequestBody().readAllBytes();
    LocalServer.send(exchange, 200, new byte[bytes]);
  }

  /** Waits until the stalled clients cause no further requests, and then asks as another client. */
  private void assertServedBeside(Attack stalled) {
    AtomicInteger before = new AtomicInteger(-1);
    await()
        .atMost(DEADLINE)
        .during(Duration.ofMillis(500))
        .until(() -> before.getAndSet(requests.get()) == before.get());

    assertThat(new RawHttp(front, authority.trustingContext()).send("GET", "/status").status())
        .isEqualTo(200);
    assertThat(stalled.isUnderWay()).isTrue();
  }

  private HostileClient otherClient() {
    return new HostileClient(front, authority.trustingContext());
  }

  private Socket connect() throws IOException {
    Socket link = authority.trustingContext().getSocketFactory().createSocket();
    link.setReceiveBufferSize(PIECE_BYTES);
    link.setSoTimeout((int) DEADLINE.toMillis());
    link.connect(new InetSocketAddress(front.getHost(), front.getPort()));
    return link;
  }

  private static byte[] head(String path, int length) {
    String head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
    return (head + "Content-Length: " + length + "\r\n\r\n").getBytes(US_ASCII);
  }
}
