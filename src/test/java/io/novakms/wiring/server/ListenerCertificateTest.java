package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.node.CertificateStatus;
import io.novakms.testing.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.Condition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerCertificateTest {
  private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private final Instant first = now.plus(Duration.ofDays(10));
  private final Instant second = now.plus(Duration.ofDays(20));
  private final ListenerCertificate certificate =
      new ListenerCertificate(() -> this.trusted, () -> this.host);
  private final List<Instant> installed = new ArrayList<>();
  @AutoClose private final LogLines log = new LogLines("io.novakms.config");

  private CertificateAuthority authority;
  private Path file;
  private Object instance = new Object();
  private boolean serverRefuses;
  private List<X509Certificate> trusted = List.of();
  private Optional<String> host = Optional.empty();

  @BeforeEach
  void issueFirstCertificate(@TempDir Path directory) {
    authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    file = directory.resolve("tls.p12");
    authority.issue(file, first);
  }

  @Test
  void installsEachVersionOfTheFileOnce() {
    assertThat(checkAt(now)).is(healthy(first));
    checkAt(now);
    authority.issue(file, second);

    assertThat(checkAt(now)).is(healthy(second));
    checkAt(now);
    assertThat(installed).containsExactly(first, second);
  }

  @Test
  void warnsOnceBeforeTheExpiryAndReportsItOnce() {
    checkAt(now);
    assertThat(checkAt(first.minusSeconds(1)).problem()).isEmpty();
    assertThat(checkAt(first).problem()).isEmpty();
    assertThat(checkAt(first.plusSeconds(1)).problem()).contains("certificate_expired");
    checkAt(first.plusSeconds(2));

    assertThat(log.lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("presents the TLS certificate"),
            line -> assertThat(line).contains("expires within seven days", file.toString()),
            line -> assertThat(line).contains("has expired", first.toString()));
  }

  /** The certificates have been valid for one day. */
  @ParameterizedTest
  @CsvSource({"6, 36", "28, 168", "90, 168"})
  void renewalIsDueAQuarterOfTheLifetimeButAtMostAWeekBeforeTheExpiry(int days, int hoursBefore) {
    Instant end = now.plus(Duration.ofDays(days - 1));
    Instant due = end.minus(Duration.ofHours(hoursBefore));
    TestCertificate.root("localhost", end).writeWith(file);

    Instant renewal = checkAt(due).renewal().orElseThrow();

    assertThat(renewal).isBetween(due, due.plus(Duration.ofMinutes(10)));
    assertThat(log.lines()).noneMatch(line -> line.contains("expires within"));
    checkAt(renewal.plusSeconds(1));
    assertThat(log.lines()).anyMatch(line -> line.contains("expires within"));
  }

  @Test
  void reportsACertificateThatIsExpiredAtTheStart() {
    assertThat(checkAt(second).problem()).contains("certificate_expired");
    assertThat(log.lines()).anyMatch(line -> line.contains("has expired"));
  }

  @Test
  void redeploymentDoesNotInstallAnExpiredFile() {
    checkAt(second);
    checkAt(second);

    assertThat(installed).isEmpty();
  }

  @Test
  void reportsACertificateThatIsNotValidYet() {
    assertThat(checkAt(now.minus(Duration.ofDays(2))).problem())
        .contains("certificate_not_yet_valid");
  }

  @Test
  void keepsTheCertificateWhileTheFileIsTruncatedEmptyOrMissing() throws IOException {
    checkAt(now);
    authority.issue(file, second);
    byte[] renewed = Files.readAllBytes(file);

    for (int length : List.of(0, 1, renewed.length / 2, renewed.length - 1)) {
      Files.write(file, Arrays.copyOf(renewed, length));
      assertThat(checkAt(now)).is(failed(first));
    }
    Files.delete(file);
    assertThat(checkAt(now)).is(failed(first));
    assertThat(log.lines()).filteredOn(line -> line.contains("keeps its current")).hasSize(2);

    Files.write(file, renewed);
    assertThat(checkAt(now)).is(healthy(second));
    assertThat(installed).containsExactly(first, second);
  }

  @Test
  void neverReplacesACertificateWithAnExpiredOne() {
    checkAt(now);
    authority.issue(file, now.minusSeconds(60));

    assertThat(checkAt(now)).is(failed(first));
    assertThat(installed).containsExactly(first);
  }

  @Test
  void retriesARenewalThatTheServerRefused() {
    checkAt(now);
    authority.issue(file, second);
    serverRefuses = true;
    assertThat(checkAt(now)).is(failed(first));

    serverRefuses = false;
    assertThat(checkAt(now)).is(healthy(second));
  }

  @Test
  void installsTheCertificateAgainWhenTheServerRestartsTheListener() throws IOException {
    checkAt(now);
    Files.delete(file);
    instance = new Object();

    checkAt(now);

    assertThat(installed).containsExactly(first, first);
  }

  @Test
  void installsAKeyStoreThatWasRepairedAfterTheStart() throws IOException {
    Files.delete(file);
    assertThat(checkAt(now).reloadFailed()).isTrue();
    assertThat(log.lines()).singleElement().asString().contains("no TLS handshake can work");

    authority.issue(file, second);
    assertThat(checkAt(now)).is(healthy(second));
    assertThat(installed).containsExactly(second);
  }

  @Test
  void intermediateThatEndsFirstSetsTheExpiryAndIsNamed() {
    TestCertificate root = TestCertificate.root("root", second);
    TestCertificate intermediate = root.issue("intermediate", first);
    intermediate.issue("localhost", second).writeWith(file, intermediate, root);

    assertThat(checkAt(now)).is(healthy(first));
    checkAt(first.minusSeconds(1));
    assertThat(checkAt(first.plusSeconds(1)).problem()).contains("certificate_expired");
    assertThat(log.lines())
        .anySatisfy(line -> assertThat(line).contains("CN=intermediate", "within seven days"))
        .anySatisfy(line -> assertThat(line).contains("CN=intermediate", "has expired"));
  }

  @Test
  void neverReplacesACertificateWithOneWhoseIntermediateHasExpired() {
    checkAt(now);
    TestCertificate expired =
        TestCertificate.root("root", second).issue("old", now.minusSeconds(60));
    expired.issue("localhost", second).writeWith(file, expired);

    assertThat(checkAt(now)).is(failed(first));
  }

  @Test
  void expiredCopyOfTheRootDoesNotCount() {
    TestCertificate root = TestCertificate.root("root", now.minusSeconds(60));
    root.issue("localhost", second).writeWith(file, root);

    assertThat(checkAt(now)).is(healthy(second));
  }

  @Test
  void expiredCrossSignatureOfATrustedRootDoesNotCount() {
    TestCertificate root = TestCertificate.root("root", second);
    TestCertificate crossSigned =
        TestCertificate.root("former root", second).crossSign(root, now.minusSeconds(60));
    TestCertificate intermediate = root.issue("intermediate", first);
    intermediate.issue("localhost", second).writeWith(file, intermediate, crossSigned);
    trusted = List.of(root.certificate());

    assertThat(checkAt(now)).is(healthy(first));
  }

  @Test
  void warnsOnceOfEachRenewalThatDoesNotNameTheRegisteredHost() {
    host = Optional.of("localhost");
    checkAt(now);
    TestCertificate root = TestCertificate.root("root", second);

    for (String name : List.of("one.example", "two.example", "localhost")) {
      root.issue(name, second).writeWith(file, root);
      checkAt(now);
      checkAt(now);
    }

    assertThat(log.lines())
        .filteredOn(line -> line.contains("does not name localhost"))
        .satisfiesExactly(
            line -> assertThat(line).contains("CN=one.example", file.toString()),
            line -> assertThat(line).contains("CN=two.example"));
  }

  @Test
  void listenerBehindAFrontNeedNotNameTheRegisteredHost() {
    host = Optional.of("front.example");
    checkAt(now);
    authority.issue(file, second);
    checkAt(now);

    assertThat(log.lines()).noneMatch(line -> line.contains("does not name"));
  }

  private CertificateStatus checkAt(Instant time) {
    TlsKeyStore store =
        new TlsKeyStore(
            file, CertificateAuthority.PASSWORD, Optional.of(CertificateAuthority.ALIAS));
    return certificate.check(new TlsListener("https", store, instance, this::install), time);
  }

  private void install(TlsIdentity identity) throws TlsException {
    if (serverRefuses) {
      throw new TlsException("refused");
    }
    installed.add(identity.expiry());
  }

  private static Condition<CertificateStatus> healthy(Instant expiry) {
    return validUntil(expiry, false);
  }

  private static Condition<CertificateStatus> failed(Instant expiry) {
    return validUntil(expiry, true);
  }

  private static Condition<CertificateStatus> validUntil(Instant expiry, boolean reloadFailed) {
    return new Condition<>(
        status ->
            status.equals(
                new CertificateStatus(
                    Optional.of(expiry), status.renewal(), Optional.empty(), reloadFailed, false)),
        "valid until %s, with reloadFailed=%s",
        expiry,
        reloadFailed);
  }
}
