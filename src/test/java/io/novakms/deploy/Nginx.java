package io.novakms.deploy;

import static org.awaitility.Awaitility.await;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.OrphanGuard;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** nginx as this machine has it, with the configuration of {@code server-config/nginx}. */
final class Nginx implements AutoCloseable {
  private static final String MISSING =
      "the front was NOT tested: there is no nginx on the PATH; install it (Debian: nginx), or name"
          + " it with -Dkms.nginx.program=FILE";
  private static final Duration SOON = Duration.ofSeconds(60);

  private final Process process;
  private final int port;

  private Nginx(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /**
   * Starts it in front of the server at port {@code behind}, whose certificate is for {@code name};
   * the file is filled in as {@code docs/guide/deploy.md#on-the-open-internet} says. Where the
   * machine has none, the tests of the calling class are skipped; with {@code -Dkms.nginx=required}
   * they fail.
   */
  static Nginx start(Path directory, CertificateAuthority authority, int behind, String name)
      throws IOException {
    Optional<Path> program = program();
    if ("required".equals(System.getProperty("kms.nginx")) && program.isEmpty()) {
      throw new AssertionError(MISSING);
    }
    Assumptions.assumeTrue(program.isPresent(), MISSING);
    int port = FreePorts.next();
    authority.issueToFront(directory, "localhost", "127.0.0.1");
    String front =
        ServerConfig.read("nginx/nova-kms.conf")
            .replace("proxy_ssl_name localhost", "proxy_ssl_name " + name)
            .replace("listen 443 ssl", "listen 127.0.0.1:" + port + " ssl")
            .replace("server 127.0.0.1:8443", "server 127.0.0.1:" + behind)
            .replace("/etc/nova-kms/node-ca.pem", authority.file().toString())
            .replace("/etc/nova-kms/", directory + "/");
    Files.writeString(directory.resolve("front.conf"), front);
    Files.writeString(directory.resolve("nginx.conf"), main(directory));
    Process process =
        new ProcessBuilder(
                program.get().toString(),
                "-p",
                directory.toString(),
                "-c",
                directory.resolve("nginx.conf").toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("nginx.log").toFile())
            .start();
    OrphanGuard.ofThisJvm().add(process.toHandle());
    Nginx nginx = new Nginx(process, port);
    await().atMost(SOON).until(() -> !process.isAlive() || nginx.listens());
    if (!process.isAlive()) {
      throw new AssertionError(Files.readString(directory.resolve("nginx.log")));
    }
    return nginx;
  }

  /** Where it listens. */
  URI url() {
    return URI.create("https://localhost:" + port);
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    OrphanGuard.ofThisJvm().drop(process.toHandle());
  }

  private boolean listens() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress("127.0.0.1", port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static Optional<Path> program() {
    String named = System.getProperty("kms.nginx.program", "");
    Stream<Path> places =
        named.isEmpty()
            ? Stream.concat(
                    Arrays.stream(System.getenv("PATH").split(File.pathSeparator)),
                    Stream.of("/usr/sbin"))
                .map(place -> Path.of(place, "nginx"))
            : Stream.of(Path.of(named));
    return places.filter(Files::isExecutable).findFirst();
  }

  /** What Debian's own configuration has around it; all files are in {@code directory}. */
  private static String main(Path directory) {
    String user = "root".equals(System.getProperty("user.name")) ? "user root;\n" : "";
    return user
        + """
        daemon off;
        worker_processes 1;
        pid @/nginx.pid;
        error_log @/error.log;
        events {
          worker_connections 768;
        }
        http {
          access_log off;
          client_body_temp_path @/body;
          proxy_temp_path @/proxy;
          fastcgi_temp_path @/fastcgi;
          uwsgi_temp_path @/uwsgi;
          scgi_temp_path @/scgi;
          include @/front.conf;
        }
        """
            .replace("@", directory.toString());
  }
}
