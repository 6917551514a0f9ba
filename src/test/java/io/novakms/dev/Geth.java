package io.novakms.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.DevChain;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.OrphanGuard;
import io.novakms.devnet.RpcClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A geth that runs with the command of the manual's page on chains, on a free port. */
final class Geth implements AutoCloseable {
  private final Path directory;
  private final RpcClient rpc = new RpcClient(URI.create("http://127.0.0.1:" + FreePorts.next()));
  private Process process;

  /** Skips the test if geth is neither installed nor required. */
  Geth(Path directory) {
    Assumptions.assumeTrue(
        "required".equals(System.getProperty("kms.geth"))
            || Stream.of(System.getenv("PATH").split(":"))
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, "geth"))),
        "there is no geth on the PATH; .ci/geth installs one");
    this.directory = directory;
  }

  URI url() {
    return rpc.url();
  }

  Path data() {
    return directory.resolve("chain");
  }

  /** Starts it with {@code overrides} after the manual's options, and waits until it answers. */
  void start(String... overrides) throws IOException {
    String page = Files.readString(Path.of("docs/guide/chain.md"));
    String line =
        page.substring(page.indexOf("geth --dev "), page.indexOf(" >> chain.log"))
            .replace("\"$owner\"", DevChain.OWNER.address())
            .replace("8545", Integer.toString(url().getPort()));
    List<String> command = new ArrayList<>(List.of(line.split("[\\s\\\\]+")));
    command.addAll(List.of(overrides));
    Path log = directory.resolve("chain.log");
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    OrphanGuard.ofThisJvm().add(process.toHandle());
    await()
        .atMost(ClusterOnAnvil.PATIENCE)
        .ignoreException(UncheckedIOException.class)
        .until(() -> !process.isAlive() || rpc.call("eth_chainId").isString());
    assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
  }

  /** Stops it cleanly. It can be started again. */
  @Override
  public void close() {
    if (process != null) {
      process.destroy();
      await().atMost(ClusterOnAnvil.PATIENCE).until(() -> !process.isAlive());
      OrphanGuard.ofThisJvm().drop(process.toHandle());
      process = null;
    }
  }
}
