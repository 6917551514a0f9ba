package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Expiry and renewal of the TLS certificate while the server runs and clients connect. */
interface CertificateContract extends NodeContract {
  String EXPIRY = "nova_kms_tls_certificate_expiry_timestamp_seconds";
  String RELOAD_FAILED = "nova_kms_tls_reload_failed";

  @Test
  default void keepsItsCertificateWhileTheFileIsBadAndThenLoadsTheRenewedOne() throws IOException {
    Supplier<String> logged = node().server().logFromNow();
    double before = metric(EXPIRY);
    try (TlsLoad load = new TlsLoad(node())) {
      Files.writeString(node().keyStore(), "-----BEGIN CERTIFICATE-----\n");
      await().atMost(SingleNode.SOON).until(() -> metric(RELOAD_FAILED) == 1);
      assertThat(load.awaitNextCertificate().getEpochSecond()).isEqualTo((long) before);
      assertThat(node().health("ready")).isEqualTo(200);

      Instant renewed = renew(Duration.ofDays(20));
      await().atMost(SingleNode.SOON).until(() -> load.awaitNextCertificate().equals(renewed));
      await().atMost(SingleNode.SOON).until(() -> metric(EXPIRY) == renewed.getEpochSecond());

      assertThat(metric(RELOAD_FAILED)).isZero();
      assertThat(metric("nova_kms_tls_unmonitored")).isZero();
      assertThat(load.failures()).isEmpty();
    }
    await().atMost(SingleNode.SOON).until(() -> logged.get().contains("keeps its current TLS"));
  }

  @Tag("ci")
  @Test
  default void isNotReadyFromTheExpiryOfItsCertificateUntilTheRenewal() throws IOException {
    Supplier<String> logged = node().server().logFromNow();
    try (TlsLoad load = new TlsLoad(node())) {
      Instant expiry = installShortLivedCertificate();
      await().atMost(SingleNode.SOON).until(() -> node().health("ready") == 503);
      assertThat(Instant.now()).isAfter(expiry);
      assertThat(node().health("live")).isEqualTo(200);
      assertThat(node().get(front("/health")).orElseThrow().body()).contains("certificate_expired");
      await().atMost(SingleNode.SOON).until(() -> !load.failures().isEmpty());

      renew(Duration.ofDays(25));
      await().atMost(SingleNode.SOON).until(() -> node().health("ready") == 200);
      Instant ready = Instant.now();
      for (int i = 0; i < 10; i++) {
        load.awaitNextCertificate();
      }

      assertThat(load.failures())
          .allSatisfy(
              failure -> {
                assertThat(failure.ended()).as(failure.cause()).isAfter(expiry);
                assertThat(failure.began()).as(failure.cause()).isBefore(ready);
              });
    } finally {
      // The other tests share the server, and need a valid certificate.
      Instant valid = renew(Duration.ofDays(30));
      await().atMost(SingleNode.SOON).until(() -> metric(EXPIRY) == valid.getEpochSecond());
    }
    await().atMost(SingleNode.SOON).until(() -> logged.get().contains("has expired"));
  }

  /** A busy server may see the file only after the expiry, and then rightly refuses it. */
  private Instant installShortLivedCertificate() throws IOException {
    for (Duration life = Duration.ofSeconds(4); ; life = life.multipliedBy(2)) {
      Instant expiry = renew(life);
      await()
          .atMost(SingleNode.SOON)
          .until(() -> metric(EXPIRY) == expiry.getEpochSecond() || metric(RELOAD_FAILED) == 1);
      if (metric(EXPIRY) == expiry.getEpochSecond()) {
        return expiry;
      }
      Instant valid = renew(Duration.ofDays(30));
      await().atMost(SingleNode.SOON).until(() -> metric(EXPIRY) == valid.getEpochSecond());
    }
  }

  /** Replaces the key store in one step, and returns when its certificate expires. */
  private Instant renew(Duration life) throws IOException {
    Instant expiry = Instant.now().plus(life).truncatedTo(ChronoUnit.SECONDS);
    Path next = node().keyStore().resolveSibling("next.p12");
    node().authority().issue(next, expiry);
    Files.move(next, node().keyStore(), StandardCopyOption.ATOMIC_MOVE);
    return expiry;
  }

  private double metric(String name) {
    return node()
        .get(front("/prometheus"))
        .orElseThrow()
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow();
  }

  /** The plain listener answers whatever the certificate is. */
  private URI front(String path) {
    return node().server().frontUrl().orElseThrow().resolve(path);
  }
}
