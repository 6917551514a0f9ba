package io.novakms.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.web3j.protocol.Web3j;
import org.web3j.protocol.core.Request;
import org.web3j.protocol.core.methods.response.EthSendTransaction;
import org.web3j.protocol.http.HttpService;

/** A real EVM: the anvil that the main build installs from npm. */
final class Anvil implements AutoCloseable {
  static final long CHAIN_ID = 31337;

  private static final String LISTENING = "Listening on ";

  final String url;
  final Web3j web3j;

  private final Process process;

  Anvil() throws IOException {
    process =
        new ProcessBuilder(program(), "--port", "0", "--hardfork", "prague")
            .redirectErrorStream(true)
            .start();
    CompletableFuture<String> address = new CompletableFuture<>();
    BufferedReader output = process.inputReader();
    Thread drain =
        new Thread(
            () ->
                output
                    .lines()
                    .filter(line -> line.startsWith(LISTENING))
                    .forEach(line -> address.complete(line.substring(LISTENING.length()))));
    drain.setDaemon(true);
    drain.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    url = "http://" + address.orTimeout(2, TimeUnit.MINUTES).join();
    web3j = Web3j.build(new HttpService(url));
  }

  private static String program() throws IOException {
    Path packages = DevNode.ROOT.resolve("target/npm/node_modules/@foundry-rs");
    try (Stream<Path> platforms = Files.list(packages)) {
      return platforms
          .map(platform -> platform.resolve("bin/anvil"))
          .filter(Files::isExecutable)
          .findFirst()
          .orElseThrow(() -> new IOException("anvil is missing in " + packages))
          .toString();
    }
  }

  /** Gives {@code address} ten ether. */
  void fund(String address) throws IOException {
    call("anvil_setBalance", address, "0x8ac7230489e80000");
  }

  void call(String method, String... parameters) throws IOException {
    new Request<>(method, List.of(parameters), new HttpService(url), EthSendTransaction.class)
        .send();
  }

  @Override
  public void close() {
    web3j.shutdown();
    process.toHandle().destroyForcibly();
  }
}
