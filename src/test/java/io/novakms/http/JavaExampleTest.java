package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.registry.ScriptedRegistry;
import io.novakms.registry.Structs;
import io.novakms.registry.Structs.InstanceFields;
import io.novakms.registry.rpc.RpcDouble;
import io.novakms.testing.Jvm;
import io.novakms.testing.Program;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The example of the Java client's page, as it stands: it finds a node in the registry, and has the
 * enclave sign and seal.
 */
@Tag("ci")
class JavaExampleTest extends ServedNode {
  private static final Pattern EXAMPLE = Pattern.compile("(?s)```java\n(.*?)```");

  private final ScriptedRegistry registry = new ScriptedRegistry();

  @Test
  void readsWhatItWroteAndHasAMessageSigned(@TempDir Path folder) throws Exception {
    Matcher example = EXAMPLE.matcher(Files.readString(Path.of("clients", "java", "README.md")));
    assertThat(example.find()).isTrue();
    Files.writeString(folder.resolve("Example.java"), example.group(1));
    register();
    try (CapsuleEmulator enclave = CapsuleEmulator.start(registerInstance());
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
      String classPath = absolute(System.getProperty("java.class.path"));
      List<String> line = Jvm.line(List.of("-cp", classPath, "Example.java"));

      List<String> printed =
          new Program(line, folder, settings).run(Duration.ofMinutes(2)).lines().toList();

      assertThat(printed).hasSize(2).startsWith("hello");
      assertThat(printed.get(1)).matches("0x[0-9a-f]{130}");
    }
  }

  private void register() {
    serveInRealTime();
    InstanceFields fields = Structs.instance(1, node.tee.wallet(), node.tee.publicKey());
    fields.url = ("http://" + http.authority()).getBytes(StandardCharsets.UTF_8);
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
