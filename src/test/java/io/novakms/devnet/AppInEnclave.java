package io.novakms.devnet;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.testing.ClientJars;
import io.novakms.testing.Jvm;
import io.novakms.testing.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** An app for each client, which prints its key {@code wallet} in hex from an emulated enclave. */
enum AppInEnclave {
  JAVA {
    @Override
    List<String> command(Path shared, CertificateAuthority authority) throws IOException {
      Files.writeString(
          shared.resolve("App.java"),
          """
          class App {
            public static void main(String[] args) {
              byte[] key = io.novakms.client.NovaKms.configured().derive("wallet");
              System.out.println(java.util.HexFormat.of().formatHex(key));
            }
          }
          """);
      authority.writeTrustStore(shared.resolve("cacerts"));
      String jars =
          ClientJars.all().stream()
              .map(Path::toString)
              .collect(Collectors.joining(File.pathSeparator));
      return Jvm.line(
          List.of("-Djavax.net.ssl.trustStore=/mnt/cacerts", "-cp", jars, "/mnt/App.java"));
    }
  },

  PYTHON {
    @Override
    List<String> command(Path shared, CertificateAuthority authority) {
      assumeFalse(INTERPRETER.isEmpty(), "the client for Python was NOT tested: see -Dkms.python");
      return List.of(
          "env",
          "SSL_CERT_FILE=" + authority.file(),
          "PYTHONPATH=clients/python/src",
          INTERPRETER,
          "-c",
          "from nova_kms import NovaKms; print(NovaKms.configured().derive('wallet').hex())");
    }
  },

  TYPESCRIPT {
    @Override
    List<String> command(Path shared, CertificateAuthority authority) {
      assumeTrue(
          Files.isDirectory(Path.of("clients", "typescript", "dist"))
              || "required".equals(System.getProperty("kms.typescript")),
          "the client for TypeScript was NOT tested: build it first");
      return List.of(
          "env",
          "NODE_EXTRA_CA_CERTS=" + authority.file(),
          "node",
          "--input-type=module",
          "--eval",
          """
          import { NovaKms } from './clients/typescript/dist/index.js';
          console.log(Buffer.from(await NovaKms.configured().derive('wallet')).toString('hex'));
          """);
    }
  };

  private static final String INTERPRETER = System.getProperty("kms.python", "");

  /** Returns the app's command, for which {@code authority} is one of the public authorities. */
  abstract List<String> command(Path shared, CertificateAuthority authority) throws IOException;

  /**
   * Runs the app as {@code instance}, and returns what it printed.
   *
   * @param shared a directory for the enclave's files
   * @param settings the environment of the app's image
   */
  String run(EnclaveHost host, Path shared, DevnetApp instance, Map<String, String> settings)
      throws IOException, InterruptedException {
    List<String> app = command(EnclaveHost.makeShared(shared), host.authority());
    List<String> line =
        new ArrayList<>(List.of("env", "-i", "LC_ALL=C.UTF-8", "PATH=" + System.getenv("PATH")));
    settings.forEach((name, value) -> line.add(name + "=" + value));
    // The whole virtual environment must stay visible, even if it is below /tmp.
    List<Path> programs =
        INTERPRETER.isEmpty()
            ? List.of()
            : List.of(Path.of(INTERPRETER).toAbsolutePath().getParent());
    line.addAll(
        host.inside(
            shared,
            programs,
            EnclaveRuntime.command(PayaraMicro.java(), host.authority().file(), app)));
    List<Relay> relays =
        host.connect(shared, () -> instance.capsule().url().getPort(), FreePorts.next());
    try {
      return new Program(line, Path.of(""), Map.of()).run(EnclaveCluster.DEADLINE);
    } finally {
      relays.forEach(Relay::close);
    }
  }
}
