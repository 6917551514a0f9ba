package io.novakms.cli;

import static io.novakms.dev.ClusterOnAnvil.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.cli.setup.IdentityFile;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows the runbook for a person who held every kind of key, with three nodes on a real EVM. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class DepartureTest {
  @TempDir private Path directory;
  private final Map<String, String> settings = new HashMap<>();
  private final Map<String, String> custodians = new HashMap<>();
  private ClusterOnAnvil cluster;
  private Runbook book;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void appsFollowNewContractsAndEveryFormerKeyIsRefused(Anvil anvil) throws IOException {
    start(DevChain.deploy(anvil.url()));
    book.run("nova-kms secret admins $former --app 2 --app-keys shop").ok();

    book.follow("The owner's key").forEach(Result::ok);

    awaitRemainingApps("2");
    book.run("nova-kms secret admins $owner --app 2 --app-keys shop").ok();
    replaceTheOtherKeys();
    assertFormerKeysAreRefused();
    assertThat(book.run("nova-kms secret set a --app 1 --key owner.key").err())
        .contains("not an admin");
  }

  @Test
  void appsOfReleasedContractsNeedAdminsAndThenEveryFormerKeyIsRefused(Anvil anvil)
      throws IOException {
    start(DevChain.deployCode(anvil.url(), released("NovaAppRegistry"), released("KMSRegistry")));

    List<Result> results = book.follow("The owner's key");

    assertThat(results).extracting(Result::status).containsExactly(0, 0, 0, 1, 0);
    assertThat(results.get(3).out())
        .containsSubsequence("app 2", "app 3", "secret admins", "unfinished");
    assertThat(book.run("nova-kms registry accept --key new-owner.json").status()).isEqualTo(1);
    assertThat(book.run("nova-kms registry transfer $owner --app 2 --key new-owner.json").err())
        .contains("Nothing was sent", "secret admins");
    awaitRemainingApps("2", "3");
    for (String command : book.commands("Apps that did not follow")) {
      eventually(command);
      if (command.contains("init-app")) {
        book.set("wallet", IdentityFile.read(directory.resolve("temporary")).wallet());
      }
    }
    replaceTheOtherKeys();
    assertFormerKeysAreRefused();
    awaitRefusal("nova-kms kv list --app-keys temporary", "not ACTIVE");
  }

  private void start(DevChain chain) throws IOException {
    cluster = new ClusterOnAnvil(chain, directory);
    book = new Runbook("departure.md", cluster.shell(), directory);
    book.set("former", DevChain.OWNER);
    book.set("rpc", chain.rpc().url());
    book.set("url", cluster.add().url());
    cluster.add();
    book.set("node", cluster.add().wallet());
    book.run("nova-kms init-app shop").ok();
    book.run("nova-kms registry register --app 2 --identity shop").ok();
    book.run("nova-kms registry enroll agent --new-app").ok();
    book.run("leaver=$(nova-kms custodian new-key leaver leaver.pem)");
    settings.put("KMS_CUSTODIANS", book.get("leaver") + "," + custodian("staying"));
    settings.put("KMS_CUSTODY_THRESHOLD", "2");
    settings.put("MASTER_SECRET_HEX", "5a".repeat(32));
    settings.put("REGISTRY_CACHE_TTL_SECONDS", "1");
    settings.put("RATE_LIMIT_PER_MINUTE", "100000");
    for (Node node : cluster.nodes()) {
      node.start(settings);
    }
    cluster.nodes().forEach(node -> node.awaitGate("open"));
    Files.writeString(
        directory.resolve("custody.json"), cluster.nodes().get(0).get("/custody/copy"));
    eventually("nova-kms secret set kept --app 2 --key owner.key");
    eventually("nova-kms key disable payments --unused --app 2 --key owner.key");
    book.run("nova-kms node status --node $url --key owner.key").ok();
    book.run("nova-kms custodian check custody.json --key leaver.pem").ok();
  }

  private void replaceTheOtherKeys() throws IOException {
    book.follow("A node's machine").forEach(Result::ok);
    cluster.nodes().get(2).awaitGate("not_registered");
    eventually("nova-kms cluster status");
    book.follow("An operator's wallet").forEach(Result::ok);
    settings.remove("MASTER_SECRET_HEX");
    settings.put("KMS_OPERATORS", book.get("operator"));
    settings.put("KMS_CUSTODIANS", custodian("successor") + "," + custodian("staying"));
    for (Node node : cluster.nodes().subList(0, 2)) {
      node.stop();
      node.start(settings).awaitGate("open");
    }
    assertThat(book.run("nova-kms derive payments --app-keys shop").err()).contains("disabled");
    book.commands("Their locks").forEach(this::eventually);
    book.commands("A share").forEach(this::eventually);
  }

  private void assertFormerKeysAreRefused() {
    book.commands("Check the result").forEach(this::eventually);
    for (int app : List.of(2, 3)) {
      eventually("nova-kms secret set a --key new-owner.json --app " + app);
      assertThat(book.run("nova-kms secret set a --key owner.key --app " + app).err())
          .contains("not an admin");
    }
    assertThat(book.run("nova-kms registry enroll late --key owner.key").err())
        .contains("belongs to " + book.get("owner"));
    for (Node node : cluster.nodes().subList(0, 2)) {
      assertThat(book.run("nova-kms node status --key owner.key --node " + node.url()).err())
          .contains("KMS_OPERATORS");
      assertThat(node.status().at("/node/master_secret/generation").asInt()).isEqualTo(1);
    }
    JsonNode removed = cluster.nodes().get(2).awaitGate("not_registered").status();
    assertThat(removed.at("/node/master_secret/generation").asInt()).isZero();
    String give = "nova-kms custodian give --key leaver.pem --node $url --rpc $rpc --rehearse ";
    assertThat(book.run(give + "custody.json").err()).contains("outdated", "nothing was sent");
    assertThat(book.run(give + "custody-1.json").err()).contains("no share");
    book.run("nova-kms derive payments --generation 0 --app-keys shop").ok();
    // The scripted user types "yes" at every prompt, also for a secret's value.
    assertThat(book.run("nova-kms kv get nova-kms/secrets/kept --app-keys shop").ok().out())
        .isEqualTo("yes");
  }

  private void awaitRemainingApps(String... ids) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              Result check = book.run("nova-kms registry transfer $owner --key owner.key --json");
              assertThat(check.status()).isEqualTo(1);
              assertThat(check.err()).contains("the nodes accept");
              assertThat(StrictJson.value(check.out()).findValuesAsString("id"))
                  .containsExactly(ids);
            });
  }

  /** Repeats a command until the nodes have seen the step before it. */
  private void eventually(String command) {
    await().atMost(PATIENCE).untilAsserted(() -> book.run(command).ok());
  }

  private void awaitRefusal(String command, String reason) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(book.run(command).err()).contains(reason));
  }

  private String custodian(String name) {
    return custodians.computeIfAbsent(
        name, added -> new TestCustodians(1).key(1).named(added).toString());
  }

  private static String released(String contract) throws IOException {
    return Files.readString(
            Path.of("src/test/resources/released/contracts-1.4.0", contract + ".hex"))
        .strip();
  }
}
