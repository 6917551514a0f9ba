package io.novakms.cli;

import io.novakms.cli.TestShell.Result;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.RpcClient;
import io.novakms.registry.ScriptedProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A user with a funded key file, and a real chain behind a provider that a test can disturb. */
@ExtendWith(AnvilExtension.class)
abstract class OnAnvil {
  static final String OTHER = "0x5aaeb6053f3e94c9b9a09f33669435e7ef1beaed";

  final TestShell shell = new TestShell();
  @TempDir Path directory;
  Path settings;
  RpcClient chain;
  ScriptedProvider provider;
  private String snapshot;

  @BeforeEach
  void prepare(Anvil anvil) throws IOException {
    chain = new RpcClient(anvil.url());
    snapshot = chain.call("evm_snapshot").asString();
    provider = ScriptedProvider.inFrontOf(anvil.url());
    settings = directory.resolve("cluster.env");
    Path key = Files.writeString(directory.resolve("owner.key"), DevChain.OWNER_PRIVATE_KEY);
    shell.with("NOVA_KMS_SETTINGS", settings).with("NOVA_KMS_KEY_FILE", key);
  }

  @AfterEach
  void restore() {
    provider.close();
    chain.call("evm_revert", snapshot);
  }

  /** Runs {@code nova-kms registry} with {@code words} and {@code --yes}. */
  Result change(Object... words) {
    return shell.run(
        Stream.of(Stream.of("registry"), Stream.of(words), Stream.of("--yes"))
            .flatMap(some -> some)
            .toArray());
  }

  Result deploy() {
    return change("deploy", "--rpc", provider.url());
  }

  /** Returns how many transactions the user's account has had mined. */
  long transactions() {
    String owner = DevChain.OWNER.address();
    return Long.decode(chain.call("eth_getTransactionCount", owner, "latest").asString());
  }
}
