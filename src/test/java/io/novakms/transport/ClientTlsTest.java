package io.novakms.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.MasterSecret;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerFaults;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerServer;
import io.novakms.peer.UrlPolicy;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.ProviderOrder;
import io.novakms.testing.TestParts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class ClientTlsTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);
  private static final Instant TOMORROW = Instant.now().plus(Duration.ofDays(1));

  @TempDir static Path directory;
  private static CertificateAuthority authority;

  @AutoClose("shutdownNow")
  private final ExecutorService executor = Executors.newCachedThreadPool();

  @BeforeAll
  static void makeAuthority() {
    authority = CertificateAuthority.create(directory.resolve("authority.pem"));
  }

  @Test
  void certificateOfTheExtraAuthorityIsAccepted() throws Exception {
    SSLContext tls = authority.servingContext("127.0.0.1", TOMORROW);

    assertThat(ask(tls, Optional.of(authority.file())).get(60, TimeUnit.SECONDS).status())
        .isEqualTo(200);
  }

  @Test
  void handshakeWorksIfBouncyCastleIsTheFirstProvider() throws Throwable {
    SSLContext tls = authority.servingContext("127.0.0.1", TOMORROW);

    ProviderOrder.BOUNCY_CASTLE_FIRST.during(
        () -> {
          assertThat(ask(tls, Optional.of(authority.file())).get(60, TimeUnit.SECONDS).status())
              .isEqualTo(200);
          assertUntrusted(ask(tls, Optional.empty()));
        });
  }

  @Test
  void certificateOfAnUnknownAuthorityIsNotTrusted() {
    SSLContext tls = authority.servingContext("127.0.0.1", TOMORROW);

    assertUntrusted(ask(tls, Optional.empty()));
  }

  @Test
  void certificateForAnotherHostIsNotTrusted() {
    SSLContext tls = authority.servingContext("other.example", TOMORROW);

    assertUntrusted(ask(tls, Optional.of(authority.file())), "is not for this host name");
  }

  @Test
  void expiredCertificateIsNotTrusted() {
    SSLContext tls = authority.servingContext("127.0.0.1", Instant.now().minusSeconds(3600));

    assertUntrusted(ask(tls, Optional.of(authority.file())), "has expired");
  }

  @Test
  void capsuleApiBehindTlsIsAskedOnlyUnderItsOwnName() throws Exception {
    assertThat(askAsCapsule("127.0.0.1")).isEqualTo(200);
    assertThatThrownBy(() -> askAsCapsule("other.example")).isInstanceOf(SSLException.class);
  }

  private static int askAsCapsule(String certified) throws IOException {
    MasterSecret secret = TestSecrets.verified(1).secret();
    try (PeerServer server =
        PeerServer.honest(secret, authority.servingContext(certified, TOMORROW))) {
      CapsuleHttp capsule =
          new CapsuleHttp(
              server.url().toString(),
              PLENTY,
              TestParts.outbound(Egress.DIRECT, Optional.of(authority.file())));
      return capsule.send("/status", Optional.empty(), 100_000).get().status();
    }
  }

  @Test
  void usualAuthoritiesStayTrustedBesidesTheExtraOne() {
    Set<X509Certificate> usual = trusted(Optional.empty());

    assertThat(usual).isNotEmpty();
    assertThat(trusted(Optional.of(authority.file())))
        .containsAll(usual)
        .contains(authority.certificate())
        .hasSize(usual.size() + 1);
  }

  /** As Payara does, whose own list lacks many of them. */
  @ParameterizedTest
  @EnumSource
  void javasOwnAuthoritiesStayTrustedWhereTheServerNamesOthers(ProviderOrder order)
      throws Throwable {
    Set<X509Certificate> javas = trusted(Optional.empty());
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("servers", authority.certificate());
    Path file = directory.resolve("cacerts.p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, "changeit".toCharArray());
    }
    System.setProperty("javax.net.ssl.trustStore", file.toString());
    System.setProperty("javax.net.ssl.trustStorePassword", "changeit");
    try {
      order.during(
          () ->
              assertThat(List.copyOf(trusted(Optional.empty())))
                  .containsAll(javas)
                  .contains(authority.certificate()));
      assertThat(ClientTls.open(Optional.empty(), bundled -> true).trust().getAcceptedIssuers())
          .containsExactlyInAnyOrderElementsOf(javas);
      assertThat(
              ClientTls.open(Optional.of(authority.file()), bundled -> true)
                  .trust()
                  .getAcceptedIssuers())
          .contains(authority.certificate());
    } finally {
      System.clearProperty("javax.net.ssl.trustStore");
      System.clearProperty("javax.net.ssl.trustStorePassword");
    }
  }

  static Stream<Arguments> formsOfTwo() throws Exception {
    CertificateAuthority other = CertificateAuthority.create(directory.resolve("other.pem"));
    String one = Files.readString(authority.file());
    String two = Files.readString(other.file());
    byte[] der = authority.certificate().getEncoded();
    return Stream.of(
        arguments("one after the other", bytes(one + two), 2),
        arguments("joined without a line end", bytes(one.strip() + two), 2),
        arguments("with a byte order mark", bytes("\ufeff" + one + two), 2),
        arguments("with a byte order mark each", bytes("\ufeff" + one + "\ufeff" + two), 2),
        arguments("with Windows line ends", bytes((one + two).replace("\n", "\r\n")), 2),
        arguments("in UTF-16", (one + two).getBytes(StandardCharsets.UTF_16), 2),
        arguments(
            "with a comment in Latin-1",
            ("# Autorit\u00e9\n" + one + two).getBytes(StandardCharsets.ISO_8859_1),
            2),
        arguments("with comments", bytes("# One\n" + one + "\nsubject=CN = two-2\n" + two), 2),
        arguments("of openssl", bytes((one + two).replace("CERTIFICATE", "X509 CERTIFICATE")), 2),
        arguments("in DER", der, 1));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("formsOfTwo")
  void everyCertificateOfTheFileIsTrustedHoweverItWasSaved(String form, byte[] bytes, int count)
      throws Exception {
    Path file = Files.write(directory.resolve("saved.pem"), bytes);

    assertThat(trusted(Optional.of(file))).hasSize(trusted(Optional.empty()).size() + count);
  }

  @Test
  void fileThatIsCutOffIsRefusedAndNotReadInPart() throws Exception {
    String one = Files.readString(authority.file());
    Path file = directory.resolve("cut.pem");
    Files.writeString(file, one + one.substring(0, one.length() / 2));

    assertThatThrownBy(() -> TestParts.outbound(Egress.DIRECT, Optional.of(file)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("KMS_CA_FILE");
  }

  @Test
  void unusableFileOfAuthoritiesIsReportedByTheNameOfTheSetting() throws Exception {
    Path missing = directory.resolve("missing.pem");
    Path empty = Files.writeString(directory.resolve("empty.pem"), "");
    Path broken =
        Files.writeString(
            directory.resolve("broken.pem"),
            "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");

    for (Path file : List.of(missing, empty, broken, directory)) {
      assertThatThrownBy(() -> TestParts.outbound(Egress.DIRECT, Optional.of(file)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("KMS_CA_FILE")
          .hasMessageContaining(file.toString());
    }
  }

  private CompletableFuture<PeerHttp.Answer> ask(SSLContext tls, Optional<Path> authorities) {
    MasterSecret secret = MasterSecret.of("a secret of thirty-two bytes ...".getBytes());
    PeerServer server = PeerServer.honest(secret, tls);
    PeerHttp http =
        TestParts.peerHttp(
            new KmsConfig.Peers(PLENTY, true, authorities, PLENTY, PLENTY),
            new UrlPolicy(true, true),
            TestParts.scheduler(executor));
    return http.send(
            PeerHttp.Request.get(URI.create(server.url() + "/status")), PLENTY, info -> 10_000)
        .whenComplete(
            (answer, failure) -> {
              server.close();
              http.close();
            });
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static Set<X509Certificate> trusted(Optional<Path> file) {
    return Set.of(TestParts.outbound(Egress.DIRECT, file).tls().trust().getAcceptedIssuers());
  }

  private static void assertUntrusted(CompletableFuture<?> answer) {
    assertUntrusted(answer, "can't be verified with the trusted authorities (KMS_CA_FILE");
  }

  private static void assertUntrusted(CompletableFuture<?> answer, String cause) {
    assertThat(PeerFaults.fails(Fault.UNTRUSTED, answer))
        .hasMessageStartingWith("TLS with it failed: its certificate " + cause);
  }
}
