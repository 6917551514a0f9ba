package io.novakms.http;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.Capsules;
import io.novakms.model.Hex;
import io.novakms.testing.ExampleClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The client in the docs, which is not written in Java, on its command line and on the page about
 * apps. What it believes, {@code OwnClientsTest} shows.
 */
@Tag("ci")
class ExampleClientTest extends ServedNode {
  @TempDir private Path folder;

  private ExampleClient client;
  private String devnet;

  @BeforeEach
  void start() throws Exception {
    serveInRealTime();
    client = ExampleClient.installed(Map.of());
    devnet = devnet();
  }

  private String devnet() throws Exception {
    CapsuleIdentity app = registerInstance();
    ObjectNode file = JsonNodeFactory.instance.objectNode();
    file.putArray("nodes")
        .addObject()
        .put("name", "node-1")
        .put("url", "http://" + http.authority())
        .put("wallet", node.tee.wallet().address())
        .put("teePubkey", node.tee.publicKey().hex());
    file.putArray("apps")
        .addObject()
        .put("appId", APP.value())
        .put("walletPrivateKey", app.walletPrivateKey())
        .put("teePrivateKeyPkcs8", Capsules.privateKey(app));
    Path path = Files.createTempFile(folder, "devnet", ".json");
    return Files.writeString(path, file.toString()).toString();
  }

  private String run(String... command) throws Exception {
    List<String> all = new ArrayList<>(List.of(devnet, "node-1", APP.value().toString()));
    all.addAll(List.of(command));
    return client.run(all.toArray(String[]::new));
  }

  @Test
  void itsKeyIsTheAppsKey() throws Exception {
    byte[] key = node.secret.keys().derive(APP, "wallet/0", "context", 32);

    assertThat(run("derive", "wallet/0", "context")).isEqualTo(Hex.encode(key));
  }

  /** The example of the page about apps, as it stands there. */
  @Test
  void exampleOfThePageSendsATransactionFromAnAddressThatNobodyHasTheKeyOf() throws Exception {
    try (Anvil anvil = Anvil.start()) {
      ObjectNode file = StrictJson.object(Files.readString(Path.of(devnet)));
      Files.writeString(Path.of(devnet), file.put("rpcUrl", anvil.url().toString()).toString());

      assertThat(client.runScript(example("treasury.mjs"), devnet))
          .isEqualTo("sent by " + run("address", "treasury") + ", status 0x1");
    }
  }

  @Test
  void contractOfThePageIsTheOneThatTheDevnetAsks() throws Exception {
    assertThat(Files.readString(Path.of("src", "devnet", "solidity", "MessageSigner.sol")))
        .containsIgnoringWhitespaces(example("MessageSigner.sol").split("\\{", 2)[1]);
  }

  @Test
  void itWritesReadsListsAndDeletes() throws Exception {
    run("put", "ключ/1", "значение");

    byte[] stored = recordsOf(node.store).get(APP, "ключ/1").orElseThrow().ciphertext();
    assertThat(node.values.open(node.secret.keys().dataKey(APP), stored))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("значение");
    assertThat(run("get", "ключ/1")).isEqualTo("значение");
    assertThat(run("keys")).isEqualTo("[\"ключ/1\"]");
    assertThat(run("delete", "ключ/1")).isEqualTo("true");
    assertThat(run("delete", "ключ/1")).isEqualTo("false");
    assertThat(run("get", "ключ/1")).isEqualTo("(none)");
  }

  private static String example(String name) throws Exception {
    return Files.readString(Path.of("docs", "examples", name));
  }
}
