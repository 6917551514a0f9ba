package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.novakms.crypto.CryptoProviders;
import io.novakms.registry.rpc.RpcDouble;
import io.novakms.tee.TeeKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.web3j.crypto.Hash;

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
      assertThat(receipt.at("/logs/0/data").asText()).isEqualTo(hash);
    }
    assertThat(change("enroll", "1.1.0", "--measurement", PCR0).err()).contains("PCR 0, 1 and 2");
  }

  @Test
  void registersANodeWithoutAnIdentityRouteWithAWarning() throws IOException {
    change("enroll", "1.1.0").ok();
    TeeKeys keys = TeeKeys.generate(CryptoProviders.available());
    String wallet = keys.walletKey().wallet().address();
    String status =
        String.format(
            "{\"node\":{\"tee_wallet\":\"%s\",\"tee_pubkey\":\"%s\"}}",
            wallet, keys.envelopeKeys().publicKey().hex());
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    node.createContext("/status", exchange -> RpcDouble.send(exchange, 200, status));
    node.start();
    try {
      String url = "http://127.0.0.1:" + node.getAddress().getPort();

      assertThat(change("register", "--node", url).ok().out())
          .containsSubsequence("WARNING", "not proven", "will       register " + wallet, "ACTIVE");
    } finally {
      node.stop(0);
    }
  }

  @Test
  void jsonOutputIsOneDocumentAlsoForUnsignedTransactions() {
    assertThat(shell.run("registry", "list", "--json").json().toString())
        .isEqualTo("{\"nodes\":[],\"instances\":[]}");
    shell.with("NOVA_KMS_KEY_FILE", "");

    assertThat(change("fund", OTHER, "1wei", "--json").json().at("/unsigned/0/value").asText())
        .isEqualTo("0x1");
    assertThat(change("enroll", "1.1.0", "--app", 7).err()).contains("AppNotFound");
  }

  @Test
  void newKeyOpensWithAPasswordFromStandardInput() {
    Path file = directory.resolve("new.json");
    shell.typing("correct horse battery", "correct horse battery");
    String wallet = shell.run("registry", "new-key", file, "--json").json().get("wallet").asText();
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
}
