package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.CapsuleEmulator;
import io.novakms.devnet.CapsuleIdentity;
import io.novakms.model.AppId;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.AppCaller;
import io.novakms.registry.ScriptedRegistry;
import io.novakms.registry.Structs;
import io.novakms.registry.Structs.InstanceFields;
import io.novakms.registry.rpc.RpcDouble;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Program;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.io.File;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The example of the Java client's page, as it stands: it finds a node in the registry, and has the
 * enclave sign and seal.
 */
class JavaExampleTest {
  @RegisterExtension static final InProcessServer server = new InProcessServer();

  private static final Pattern EXAMPLE = Pattern.compile("(?s)```java\n(.*?)```");

  private final TestNode node =
      new TestNode(TestSettings.with(Map.of()), Clock.systemUTC(), new ManualTime(), Runnable::run);
  private final CapsuleIdentity app = CapsuleIdentity.random();
  private final ScriptedRegistry registry = new ScriptedRegistry();

  @Test
  void readsWhatItWroteAndHasAMessageSigned(@TempDir Path folder) throws Exception {
    Matcher example = EXAMPLE.matcher(Files.readString(Path.of("clients", "java", "README.md")));
    assertThat(example.find()).isTrue();
    Files.writeString(folder.resolve("Example.java"), example.group(1));
    register();
    try (CapsuleEmulator enclave = CapsuleEmulator.start(app);
        RpcDouble chain = RpcDouble.answering(registry::apply)) {
      chain.misbehave(
          (exchange, call) -> RpcDouble.send(exchange, 200, registry.apply(call).toString()));
      Map<String, String> settings =
          Map.of(
              "NOVA_KMS_CLIENT_VIA", "nodes",
              "NOVA_KMS_CLIENT_RPC_URL", chain.url().toString(),
              "NOVA_KMS_CLIENT_REGISTRY", registry.apps.address().address(),
              "NOVA_KMS_CLIENT_KMS_APP_ID", ScriptedRegistry.KMS.toString(),
              "NOVA_KMS_CLIENT_CAPSULE_URL", enclave.url().toString());
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      List<String> line =
          List.of(
              java,
              "-XX:TieredStopAtLevel=1",
              "-cp",
              absolute(System.getProperty("java.class.path")),
              "Example.java");

      List<String> printed =
          new Program(line, folder, settings).run(Duration.ofMinutes(2)).lines().toList();

      assertThat(printed).hasSize(2).startsWith("hello");
      assertThat(printed.get(1)).matches("0x[0-9a-f]{130}");
    }
  }

  private void register() {
    node.heart.open();
    Wallet wallet = Wallet.parse(app.address());
    TeePublicKey key = TeePublicKey.parse(app.teePubkey());
    node.registry.put(wallet, () -> new AppCaller(AppId.of(49), BigInteger.ONE, key, wallet));
    InstanceFields fields = Structs.instance(1, node.tee.wallet(), node.tee.publicKey());
    fields.url = ("http://" + server.serve(node).authority()).getBytes(StandardCharsets.UTF_8);
    registry.list(fields.wallet);
    registry.instance(fields);
  }

  private static String absolute(String classPath) {
    return Pattern.compile(Pattern.quote(File.pathSeparator))
        .splitAsStream(classPath)
        .map(entry -> Path.of(entry).toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
  }
}
