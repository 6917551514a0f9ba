package io.novakms.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.acceptance.SingleNode;
import io.novakms.crypto.StrictJson;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.LocalChain;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.PlainServer;
import io.novakms.testing.RawHttp;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.junit5.ArquillianExtension;
import org.jboss.arquillian.test.api.ArquillianResource;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.importer.ZipImporter;
import org.jboss.shrinkwrap.api.spec.JavaArchive;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * Deploys the WAR with a CDI alternative for the registry bean, on a real chain. The build runs
 * this class twice: on Payara Micro, and, because of its tag, on WildFly.
 */
@Tag("ci")
@Tag("also-on-wildfly")
class RegistryAlternativeIT {
  static {
    // arquillian.xml reads these when it starts WildFly.
    System.setProperty("wildfly.management.port", Integer.toString(FreePorts.next()));
    System.setProperty("wildfly.http.port", Integer.toString(FreePorts.next()));
  }

  /** Registered through a field, so that JUnit runs the block above before Arquillian starts. */
  @RegisterExtension static final ArquillianExtension ARQUILLIAN = new ArquillianExtension();

  private static LocalChain chain;
  private static Path forget;

  @ArquillianResource private URI base;

  @Deployment(testable = false)
  static WebArchive war() throws IOException {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "alternative");
    forget = directory.resolve("forget");
    chain = LocalChain.start(directory.resolve("anvil.log"));
    return ShrinkWrap.create(ZipImporter.class, "nova-kms.war")
        .importFrom(new File(System.getProperty("kms.war")))
        .as(WebArchive.class)
        .addClass(ForgetfulRegistry.class)
        .addAsLibrary(
            ShrinkWrap.create(JavaArchive.class, "settings.jar")
                .addAsManifestResource(
                    new StringAsset(settings(directory)), "microprofile-config.properties"));
  }

  @AfterAll
  static void stopChain() {
    chain.close();
  }

  @Test
  void tickMovesTheGateOnWhatTheAlternativeReports() throws IOException {
    awaitClosedAsNotRegistered();
    register();
    awaitOpen();

    // The chain still lists the node, so only the alternative can close the gate.
    Files.createFile(forget);
    awaitClosedAsNotRegistered();

    Files.delete(forget);
    awaitOpen();
  }

  private static String settings(Path directory) throws IOException {
    DevChain contracts = chain.contracts();
    Properties settings = new Properties();
    // These replace the system properties that arquillian.xml gives Payara Micro.
    settings.put("config_ordinal", "500");
    settings.putAll(PlainServer.settings(directory.resolve("keys.p12"), Map.of()));
    settings.put("KMS_DATA_DIR", "none");
    settings.put("CHAIN_MAX_AGE_SECONDS", "0");
    settings.put("NODE_URL", contracts.rpc().url().toString());
    settings.put("NOVA_APP_REGISTRY_ADDRESS", contracts.appRegistry().address().address());
    settings.put("KMS_REGISTRY_ADDRESS", contracts.kmsRegistry().address().address());
    settings.put("KMS_APP_ID", contracts.kmsAppId().toString());
    settings.put("KMS_BOOTSTRAP", "generate");
    settings.put("KMS_NODE_TICK_SECONDS", "1");
    settings.put("KMS_GATE_LEASE_SECONDS", "30");
    settings.put("PUBLIC_RATE_LIMIT_PER_MINUTE", "1000000");
    settings.put(ForgetfulRegistry.SWITCH, forget.toString());
    StringWriter text = new StringWriter();
    settings.store(text, null);
    return text.toString();
  }

  private void register() {
    DevChain contracts = chain.contracts();
    Wallet wallet = Wallet.parse(status().path("tee_wallet").stringValue(null));
    TeePublicKey key = TeePublicKey.parse(status().path("tee_pubkey").stringValue(null));
    contracts.fund(wallet, DevChain.ONE_ETHER);
    contracts.registerInstance(
        contracts.kmsAppId(),
        DevChain.FIRST_VERSION,
        DevChain.NewInstance.verified(wallet, http().base().toString(), key.spki()));
    chain.mineEachSecond();
  }

  private void awaitOpen() {
    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(() -> assertThat(health()).as("%s", status()).isEqualTo(200));
  }

  private void awaitClosedAsNotRegistered() {
    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(
            () -> assertThat(status().path("reason").asString()).isEqualTo("not_registered"));
    assertThat(health()).isEqualTo(503);
  }

  private int health() {
    return http().send("GET", "/health").status();
  }

  private JsonNode status() {
    return StrictJson.object(http().send("GET", "/status").body()).path("node");
  }

  private RawHttp http() {
    return new RawHttp(URI.create("http://127.0.0.1:" + base.getPort()));
  }
}
