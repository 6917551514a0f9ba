package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.FreePorts;
import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** A node that is registered at the URL of a member, on a real EVM. */
@Tag("ci")
class SharedUrlTest extends OnAnvil {
  private final int port = FreePorts.next();
  private final String url = "http://localhost:" + port;
  private String former;
  private String removal;

  @BeforeEach
  void registerTheFormerNode() throws IOException {
    deploy().ok();
    change("enroll", "1.0").ok();
    former = register("former", url, "--json").json().at("/instances/0/wallet").asString();
    removal = "nova-kms registry remove " + former;
  }

  @Test
  void everySpellingIsRefusedUntilTheNamedCommandHasRun() throws IOException {
    long before = transactions();
    List<String> spellings = List.of(url, url + "/", "http://LOCALHOST.:" + port);
    for (int i = 0; i < spellings.size(); i++) {
      assertThat(register("node" + i, spellings.get(i), "--json").err())
          .contains("Instance 1", removal, "Nothing was sent");
    }
    assertThat(change("register", "--identity", node("a", url + "/a"), node("b", url + "/a")).err())
        .contains("both have");
    assertThat(transactions()).isEqualTo(before);

    change("remove", former).ok();

    register("successor", url, "--json").ok();
  }

  @Test
  void urlIsFreeForItsOwnNodeForAppsAndAfterARevocation() throws IOException {
    change("enroll", "shop", "--new-app").ok();
    register("shop-a", url, "--app=2").ok();
    register("shop-b", url, "--app=2").ok();
    change("enroll", "1.1").ok();
    change("register", "--identity", directory.resolve("former"), "--version=2").ok();
    change("revoke", "--version=2", "--force").ok();

    assertThat(register("successor", url, "--version=1").status()).isZero();
  }

  @Test
  void memberCannotBeUpdatedToTheUrl() {
    try (DevCluster other = new DevSetup().start()) {
      NodeAddress node = other.node();
      change(
              "register",
              "--as-node",
              "--wallet",
              node.wallet(),
              "--tee-pubkey",
              node.publicKey().hex())
          .ok();

      assertThat(change("update", "--node", node.url(), "--url", url).err())
          .contains(removal, "Nothing was sent");
    }
  }

  @Test
  void forcedRegistrationStillNamesTheFormerRecord() throws IOException {
    assertThat(register("successor", url, "--force").ok().err()).contains("WARNING", removal);
    assertThat(shell.run("cluster", "status").out())
        .contains("a newer record has its URL", removal)
        .containsOnlyOnce("registry remove 0x");
  }

  @Test
  void statusKeepsTheRecordOfTheNodeThatAnswersAndBlamesNoLink() throws IOException {
    Path mistake = node("mistake", url);
    String newer =
        change("register", "--identity", mistake, "--force", "--json")
            .json()
            .at("/instances/0/wallet")
            .asString();
    ObjectNode status = Output.object();
    status.putObject("node").put("tee_wallet", former);
    status.putObject("cluster").putArray("unreachable_members").addObject().put("wallet", newer);

    try (LocalServer node = LocalServer.http(port)) {
      node.route("/status", 200, status.toString()).start();
      assertThat(shell.run("cluster", "status").out())
          .contains("registry remove " + newer)
          .doesNotContain(removal, "can't reach " + url);
    }
  }

  private Result register(String name, String at, String option) throws IOException {
    return change("register", "--identity", node(name, at), option);
  }

  private Path node(String name, String at) throws IOException {
    shell.run("init-app", directory.resolve(name)).ok();
    Path file = directory.resolve(name).resolve("identity.json");
    return Files.writeString(
        file, StrictJson.object(Files.readString(file)).put("url", at).toString());
  }
}
