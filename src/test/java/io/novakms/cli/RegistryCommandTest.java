package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.Hash;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms registry} on this project's own contracts. */
class RegistryCommandTest extends OnAnvil {
  private static final String PCR0 = "a0".repeat(48);
  private static final String PCR1 = "b1".repeat(48);
  private static final String PCR2 = "c2".repeat(48);

  @BeforeEach
  void deployTheContracts() {
    deploy().ok();
  }

  @Test
  void enrollsTheHashOfThreePcrsInEveryUsualForm() throws IOException {
    String hash = Hash.sha3("0x" + PCR0 + PCR1 + PCR2);
    String printed =
        String.format(
            "Built Release Image: sha256:12 (kms:latest)\r\nEIF Info:\r\n{\r\n \"Measurements\": {"
                + "\"PCR0\": \"%s\",\r\n\"PCR1\": \"%s\",\r\n\"PCR2\": \"%s\"}}",
            PCR0, PCR1, PCR2);
    Path file = Files.writeString(directory.resolve("build.txt"), printed, StandardCharsets.UTF_16);

    for (Object form : List.of(hash, PCR0 + ":" + PCR1 + ":" + PCR2, printed, file)) {
      JsonNode result = change("enroll", "1.1.0", "--measurement", form, "--json").json();

      JsonNode receipt = chain.call("eth_getTransactionReceipt", result.at("/transactions/0"));
      assertThat(receipt.at("/logs/0/data").asString()).isEqualTo(hash);
    }
    assertThat(change("enroll", "1.1.0", "--measurement", PCR0).err()).contains("PCR 0, 1 and 2");
  }

  @Test
  void secondVersionOfANameWarns() {
    assertThat(change("enroll", "1.1.0").ok().err()).doesNotContain("WARNING");

    assertThat(change("enroll", "1.1.0").ok().err())
        .contains("WARNING: version 1 of app 1 is already called '1.1.0'");
  }

  @Test
  void secondAppOfANameNeedsItsOption() {
    change("enroll", "shop", "--new-app").ok();
    long before = transactions();

    assertThat(change("enroll", "shop", "--new-app").err()).contains("--app 2", "--force");
    assertThat(transactions()).isEqualTo(before);
    assertThat(change("enroll", "shop", "--new-app", "--force").ok().out()).contains("app 3");
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 405, 503})
  void registersANodeWithoutAnIdentityRouteWithAWarning(int identityStatus) throws IOException {
    assertThat(registerNode(identityStatus, "").ok().out())
        .containsSubsequence("WARNING", "not proven", "will       register 0x", "ACTIVE");
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 503})
  void refusesTheUnprovenKeysOfANodeThatCanProveThem(int identityStatus) throws IOException {
    Result result = registerNode(identityStatus, ",\"life\":null");

    assertThat(result.err()).contains("does not prove who it is: it answered " + identityStatus);
    assertThat(shell.run("registry", "list", "--json").json().get("instances")).isEmpty();
  }

  @Test
  void typedKeysNeedTheirAppOrTheStatementThatTheyAreANodes() {
    change("enroll", "1.1.0").ok();
    String wallet = "--wallet=" + OTHER;
    String key =
        "--tee-pubkey="
            + TeeKeys.generate(CryptoProviders.available()).envelopeKeys().publicKey().hex();
    long before = transactions();

    assertThat(change("register", wallet, key).err()).contains("--app ID", "--as-node");
    assertThat(change("register", wallet, key, "--as-node", "--app=2").err())
        .contains("can't be combined");
    assertThat(transactions()).isEqualTo(before);
    assertThat(change("register", wallet, key, "--as-node").ok().out()).contains("of app 1");
  }

  @Test
  void registeredNodeCanMoveToAnotherUrlOnlyIfThisRegistryHasItsKeys() {
    change("enroll", "1.1.0").ok();
    try (DevCluster running = new DevSetup().start()) {
      NodeAddress node = running.node();
      assertThat(change("register", "--node", node.url()).err())
          .contains("registered already, but this registry has no active instance");
      change(
              "register",
              "--as-node",
              "--wallet",
              node.wallet(),
              "--tee-pubkey",
              node.publicKey().hex())
          .ok();

      assertThat(change("update", "--node", node.url()).ok().out())
          .containsSubsequence("not proven", "ACTIVE", node.url().toString());
    }
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void settingsMayComeFromAPipe() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

    for (String group : List.of("registry list", "cluster status")) {
      Process writer = new ProcessBuilder("cp", settings.toString(), pipe.toString()).start();
      try {
        Result piped = shell.run((Object[]) (group + " --json --settings=" + pipe).split(" ", 4));

        assertThat(piped).isEqualTo(shell.run((Object[]) (group + " --json").split(" ")));
      } finally {
        writer.destroyForcibly();
      }
    }
  }

  @Test
  void deployTrustsTheAuthorityInTheEnvironment() throws IOException {
    CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    Instant end = Instant.now().plus(Duration.ofDays(1));
    Path second = directory.resolve("second.env");
    shell.with("NOVA_KMS_SETTINGS", second);
    shell.with("NODE_URL", provider.httpsUrl(authority.servingContext("localhost", end)));

    assertThat(change("deploy").err()).contains("TLS with it failed", "--ca");
    shell.with("KMS_CA_FILE", authority.file());
    change("deploy").ok();
    assertThat(second).content().contains("NODE_URL=https://localhost:", "KMS_APP_ID=1");
  }

  @Test
  void jsonOutputIsOneDocumentAlsoForUnsignedTransactions() {
    assertThat(shell.run("registry", "list", "--json").json().toString())
        .isEqualTo("{\"nodes\":[],\"instances\":[]}");
    shell.with("NOVA_KMS_KEY_FILE", "");

    assertThat(change("fund", OTHER, "1wei", "--json").json().at("/unsigned/0/value").asString())
        .isEqualTo("0x1");
    assertThat(change("enroll", "1.1.0", "--app", 7).err()).contains("AppNotFound");
  }

  @Test
  void newKeyOpensWithAPasswordFromStandardInput() {
    Path file = directory.resolve("new.json");
    shell.typing("correct horse battery", "correct horse battery");
    String wallet =
        shell.run("registry", "new-key", file, "--json").json().get("wallet").asString();
    change("fund", wallet, "1").ok();
    shell.piping("correct horse battery\r\n");

    assertThat(change("fund", OTHER, "0.5", "--key", file, "--password-file", "-").ok().out())
        .contains("account    " + wallet, OTHER + " 0.5 ether");
  }

  @Test
  void sendsNothingWithoutConfirmation() {
    long before = transactions();

    assertThat(shell.run("registry", "enroll", "1.1.0").err()).contains("Add --yes");
    assertThat(shell.typing("no").run("registry", "enroll", "1.1.0").status()).isEqualTo(2);
    assertThat(transactions()).isEqualTo(before);
  }

  /** Registers a node that fails {@code /identity}, and has {@code more} fields in its status. */
  private Result registerNode(int identityStatus, String more) throws IOException {
    change("enroll", "1.1.0").ok();
    TeeKeys keys = TeeKeys.generate(CryptoProviders.available());
    String status =
        String.format(
            "{\"node\":{\"tee_wallet\":\"%s\",\"tee_pubkey\":\"%s\"%s}}",
            keys.walletKey().wallet().address(), keys.envelopeKeys().publicKey().hex(), more);
    try (LocalServer node =
        LocalServer.http()
            .route("/status", 200, status)
            .route("/identity", identityStatus, "{}")
            .start()) {
      return change("register", "--node", node.url().toString());
    }
  }
}
