package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.FreePorts;
import io.novakms.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The manual's hook with the real certbot. Its authority is Pebble, which listens on loopback and
 * accepts every challenge without a look-up.
 */
@Tag("long")
class CertbotIT {
  private static final String HOST = "kms-1.example.com";
  private static final String CERTBOT =
      "certbot --non-interactive --config-dir \"$PWD/etc\" --work-dir work --logs-dir logs ";

  private final int acmePort = FreePorts.next();
  @AutoClose private SingleNode node;
  private Process pebble;

  @BeforeEach
  void start() throws IOException {
    assumeTrue(
        "required".equals(System.getProperty("kms.certbot"))
            || (Program.isInstalled("certbot") && Program.isInstalled("pebble")),
        "the hook was NOT tested: that needs certbot and pebble");
    node = SingleNode.prepare("CertbotIT", Jdks.ofThisTest(), PayaraMicro::prepared);
    node.authority().issueToFront(node.directory(), "localhost");
    Files.writeString(
        file("pebble.json"),
        """
        {"pebble": {"listenAddress": "127.0.0.1:%d", "certificate": "front.pem", "privateKey": "front.key"}}
        """
            .formatted(acmePort));
    pebble =
        shell("exec pebble -config pebble.json")
            .with(
                Map.of(
                    "PEBBLE_VA_ALWAYS_VALID",
                    "1",
                    "PEBBLE_VA_NOSLEEP",
                    "1",
                    "PEBBLE_WFE_NONCEREJECT",
                    "0"))
            .start(file("pebble.log"));
    node.server().start();
    await()
        .atMost(SingleNode.SOON)
        .ignoreExceptions()
        .until(() -> !certificateAt(acmePort).isEmpty());
  }

  @AfterEach
  void stop() {
    if (pebble != null) {
      pebble.destroyForcibly();
    }
  }

  @Test
  void nodePresentsTheFirstCertificateAndThenTheRenewedOne() throws IOException {
    run(
        CERTBOT
            + "certonly --agree-tos --register-unsafely-without-email --manual --manual-auth-hook true"
            + " --preferred-challenges dns --server https://localhost:%d/dir -d %s"
                .formatted(acmePort, HOST));
    Path hook = installHook();
    shell("\"$HOOK\"")
        .with(Map.of("HOOK", hook.toString(), "RENEWED_LINEAGE", lineage().toString()))
        .run(SingleNode.SOON);
    String first = awaitCertbotsCertificate();

    run(CERTBOT + "renew --force-renewal --no-random-sleep-on-renew");

    assertThat(awaitCertbotsCertificate()).isNotEqualTo(first);
  }

  /** Fills in the hook's user and paths, as its comment says. */
  private Path installHook() throws IOException {
    String hook =
        Files.readString(Path.of("docs/examples/certbot-hook.sh"))
            .replace("/etc/letsencrypt/live/" + HOST, "'" + lineage() + "'")
            .replace("user=nova-kms", "user=" + run("id -u").strip())
            .replace("/etc/nova-kms/tls.p12", "'" + node.keyStore() + "'")
            .replace("/etc/nova-kms/tls.properties", "'" + file("server/tls.properties") + "'")
            .replace("-name nova-kms", "-name " + CertificateAuthority.ALIAS);
    Path file = Files.writeString(file("etc/renewal-hooks/deploy/nova-kms"), hook);
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }

  private String awaitCertbotsCertificate() throws IOException {
    String issued = Files.readString(lineage().resolve("cert.pem"));
    await()
        .atMost(SingleNode.SOON)
        .ignoreExceptions()
        .untilAsserted(
            () -> assertThat(certificateAt(node.server().url().getPort())).isEqualTo(issued));
    return issued;
  }

  private String certificateAt(int port) {
    return run("openssl s_client -connect 127.0.0.1:" + port + " < /dev/null 2>&1 | openssl x509");
  }

  private String run(String line) {
    return shell(line).run(SingleNode.SOON);
  }

  private Command shell(String line) {
    return new Command(
        List.of("sh", "-ec", line),
        node.directory(),
        Map.of("REQUESTS_CA_BUNDLE", node.authority().file().toString()));
  }

  private Path lineage() {
    return file("etc/live/" + HOST);
  }

  private Path file(String name) {
    return node.directory().resolve(name);
  }
}
