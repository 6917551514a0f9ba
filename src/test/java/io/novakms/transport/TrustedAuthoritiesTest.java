package io.novakms.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerFaults;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerServer;
import io.novakms.peer.UrlPolicy;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.LogLines;
import io.novakms.testing.TestParts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of the authority, with a peer that has a certificate of the new one. */
class TrustedAuthoritiesTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);

  @AutoClose("shutdownNow")
  private final ExecutorService executor = Executors.newCachedThreadPool();

  @AutoClose private final LogLines log = new LogLines("io.novakms.transport");
  @AutoClose private PeerServer peer;
  @AutoClose private PeerHttp http;

  private Path file;
  private String former;
  private String next;
  private TrustedAuthorities authorities;

  @BeforeEach
  void trustOnlyTheFormerAuthority(@TempDir Path directory) throws IOException {
    file = CertificateAuthority.create(directory.resolve("ca.pem")).file();
    former = Files.readString(file);
    CertificateAuthority other = CertificateAuthority.create(directory.resolve("next.pem"));
    next = Files.readString(other.file());
    peer =
        PeerServer.honest(
            TestSecrets.verified(1).secret(),
            other.servingContext("127.0.0.1", Instant.now().plus(Duration.ofDays(1))));
    Outbound outbound = TestParts.outbound(Egress.DIRECT, Optional.of(file));
    authorities = outbound.tls();
    http =
        PeerHttpClient.open(
            outbound,
            new KmsConfig.Peers(PLENTY, true, Optional.of(file), PLENTY, PLENTY),
            new UrlPolicy(true, true),
            TestParts.scheduler(executor));
  }

  @Test
  void appendedAuthorityIsTrustedWithoutARestart() throws IOException {
    assertThat(authorities.reload()).isTrue();
    PeerFaults.fails(Fault.UNTRUSTED, ask());

    assertThat(reload(former + next)).isTrue();

    assertThat(ask().join().status()).isEqualTo(200);
    assertThat(log.lines()).singleElement().asString().contains("added: 1, removed: 0");
  }

  @Test
  void removedAuthorityIsNotTrustedOnAnOpenConnectionOrAResumedSession() throws IOException {
    reload(former + next);
    assertThat(ask().join().status()).isEqualTo(200);

    reload(former);

    PeerFaults.fails(Fault.UNTRUSTED, ask());
  }

  @Test
  void unusableFileLeavesTheAuthoritiesAndIsLoggedOnce() throws IOException {
    reload(next);

    assertThat(reload(former + next.substring(0, next.length() / 2))).isFalse();
    assertThat(authorities.reload()).isFalse();
    assertThat(reload("")).isFalse();
    Files.delete(file);
    assertThat(authorities.reload()).isFalse();

    assertThat(ask().join().status()).isEqualTo(200);
    assertThat(log.lines()).filteredOn(line -> line.contains("keeps its current")).hasSize(3);
    assertThat(reload(next)).isTrue();
  }

  private boolean reload(String content) throws IOException {
    Files.writeString(file, content);
    return authorities.reload();
  }

  private CompletableFuture<PeerHttp.Answer> ask() {
    return http.send(
        PeerHttp.Request.get(URI.create(peer.url() + "/status")), PLENTY, head -> 10_000);
  }
}
