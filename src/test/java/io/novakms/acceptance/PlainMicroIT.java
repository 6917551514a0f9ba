package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.devnet.FreePorts;
import io.novakms.safety.Base64Flaw;
import io.novakms.testing.PlainServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The WAR on Payara Micro by {@code java -jar}, without the files of {@code server-config}. */
@Tag("ci")
class PlainMicroIT {
  /** Enough for a node to start, and none that answers. */
  private static final Map<String, String> SETTINGS =
      PlainServer.settings(
          Path.of("target", "acceptance", "plain", "keys.p12"),
          Map.of(
              "NODE_URL",
              "http://127.0.0.1:" + FreePorts.next(),
              "NOVA_APP_REGISTRY_ADDRESS",
              "0x5fbdb2315678afecb367f032d93f642f64180aa3",
              "KMS_REGISTRY_ADDRESS",
              "0xe7f1725e7734ce288f8367e1bb143e90bb3f0512",
              "KMS_DATA_DIR",
              "none",
              "KMS_APP_ID",
              "1",
              // Payara skips an empty value, so the property below applies.
              "MAX_NONCES",
              ""));

  @Test
  void nodeReadsPayarasPropertiesAndSaysWhatTheServerLacks() throws IOException {
    ServerPlan plan = ServerPlan.withoutNode(Path.of("target", "acceptance", "plain"));
    Path log = plan.file("server.log");
    Process server = start(plan, Base64Flaw.OPTION, SETTINGS);
    try {
      await()
          .atMost(SingleNode.SOON)
          .untilAsserted(
              () ->
                  assertThat(Files.readString(log, StandardCharsets.ISO_8859_1))
                      .contains(
                          "set up without server-config/payara", "docs/guide/payara-console.md")
                      .contains("404 to every request", "can't delete values", "HTTP/2 is on")
                      .contains("probes have no threads of their own")
                      .contains("MAX_NONCES=4711"));
    } finally {
      server.destroyForcibly().onExit().join();
    }
  }

  @Test
  void nodeIsNotDeployedOnAJavaWithTheBase64Flaw() throws IOException {
    assumeTrue(Base64Flaw.refusal().isPresent(), "this Java does not have the flaw");
    ServerPlan plan = ServerPlan.withoutNode(Path.of("target", "acceptance", "plain-flawed"));
    Path log = plan.file("server.log");
    Process server = start(plan, "-XX:+UseBASE64Intrinsics", SETTINGS);
    try {
      await()
          .atMost(SingleNode.SOON)
          .until(() -> Files.readString(log, StandardCharsets.ISO_8859_1).contains("ready in "));

      assertThat(Files.readString(log, StandardCharsets.ISO_8859_1))
          .contains("CVE-2026-114938", "Update Java to ", Base64Flaw.OPTION)
          .doesNotContain("was successfully deployed");
    } finally {
      server.destroyForcibly().onExit().join();
    }
  }

  @Test
  void nodeIsNotDeployedWithoutAChoiceOfPasswordAndCustodians() throws IOException {
    ServerPlan plan = ServerPlan.withoutNode(Path.of("target", "acceptance", "plain-undecided"));
    Path log = plan.file("server.log");
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.keySet().removeAll(Set.of("KMS_KEYSTORE_PASSWORD", "KMS_CUSTODIANS"));
    Process server = start(plan, Base64Flaw.OPTION, settings);
    try {
      await()
          .atMost(SingleNode.SOON)
          .until(() -> Files.readString(log, StandardCharsets.ISO_8859_1).contains("ready in "));

      assertThat(Files.readString(log, StandardCharsets.ISO_8859_1))
          .contains("KMS_KEYSTORE_PASSWORD is not set", "KMS_CUSTODIANS is not set")
          .doesNotContain("was successfully deployed");
    } finally {
      server.destroyForcibly().onExit().join();
    }
  }

  private static Process start(ServerPlan plan, String javaOption, Map<String, String> settings)
      throws IOException {
    // Nothing of a test may be reached from elsewhere.
    Files.writeString(
        plan.file("address"),
        "set configs.config.server-config.network-config.network-listeners.network-listener"
            + ".http-listener.address=127.0.0.1");
    Files.writeString(
        plan.file("property"),
        "set-config-property --source=domain --propertyName=MAX_NONCES --propertyValue=4711");
    return Command.of(
            plan,
            plan.javaHome().resolve("bin").resolve("java").toString(),
            "-XX:TieredStopAtLevel=1",
            javaOption,
            "-jar",
            Path.of(System.getProperty("payara.micro.jar")).toAbsolutePath().toString(),
            "--prebootcommandfile",
            "address",
            "--postbootcommandfile",
            "property",
            "--port",
            Integer.toString(FreePorts.next()),
            "--nohazelcast",
            "--disablephonehome",
            "--deploy",
            Path.of(System.getProperty("kms.war")).toAbsolutePath().toString())
        .with(settings)
        .start(plan.file("server.log"));
  }
}
