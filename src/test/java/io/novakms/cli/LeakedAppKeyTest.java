package io.novakms.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.novakms.cli.setup.IdentityFile;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.testing.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the runbook for a leaked app key with a real node on a real EVM. The app, the thief and
 * the page's Python examples run in {@code guide/leaked_app_key.py}.
 */
@Tag("ci")
@EnabledIfSystemProperty(named = "kms.python", matches = ".+")
@ExtendWith(AnvilExtension.class)
class LeakedAppKeyTest {
  private static final String PAGE = "leaked-app-key.md";
  private static final Pattern STEP = Pattern.compile("(?s)\n## (\\d+)\\. (.*?)(?=\n## )");
  private static final Pattern BLOCK = Pattern.compile("(?s)```(sh|python)\n(.*?)```");
  private static final Pattern ROW = Pattern.compile("\\| (.+) \\| (\\d+|forever) \\|");
  private static final String AS_THIEF = " --app 2 --key shop-a/wallet.key";

  private final LogLines audit = new LogLines("io.novakms.audit");
  @TempDir private Path directory;
  private ClusterOnAnvil cluster;
  private Runbook book;
  private Process python;

  @BeforeEach
  void start(Anvil anvil) throws IOException {
    DevChain chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, directory);
    book = new Runbook(PAGE, cluster.shell(), directory);
    book.run("nova-kms init-app shop-a").ok();
    book.run("nova-kms init-app shop-b").ok();
    book.run("nova-kms registry register --app 2 --identity shop-a shop-b").ok();
    Node node =
        cluster
            .add()
            .start(
                Map.of(
                    "MASTER_SECRET_HEX",
                    "5a".repeat(32),
                    "REGISTRY_CACHE_TTL_SECONDS",
                    "1",
                    "RATE_LIMIT_PER_MINUTE",
                    "100000"));
    book.set("url", node.awaitGate("open").url());
    book.set("leaked", IdentityFile.read(directory.resolve("shop-a")).wallet());
    book.set("admin", DevChain.OWNER);
    book.set("unknown", "planted");
    Files.writeString(directory.resolve("new-secrets.json"), "{\"token\": \"new\"}");
    ProcessBuilder program =
        new ProcessBuilder(
            System.getProperty("kms.python"),
            "src/test/resources/guide/leaked_app_key.py",
            directory.toString(),
            book.get("leaked"));
    program
        .environment()
        .putAll(
            Map.of(
                "NOVA_KMS_CLIENT_RPC_URL", anvil.url().toString(),
                "NOVA_KMS_CLIENT_REGISTRY", chain.appRegistry().address().address(),
                "NOVA_KMS_CLIENT_KMS_APP_ID", chain.kmsAppId().toString()));
    python = program.redirectError(directory.resolve("python.log").toFile()).start();
  }

  @AfterEach
  void stop() {
    audit.close();
    cluster.close();
    python.destroyForcibly();
  }

  @Test
  void afterEachStepTheThiefCanDoExactlyWhatThePageLists() throws IOException {
    String page = Files.readString(Path.of("docs/guide", PAGE));
    eventually("nova-kms secret set token --app 2");
    ask("prepare");
    eventually("nova-kms node backup --download before-leak.backup --node $url");
    ask("steal");
    eventually("nova-kms secret set planted" + AS_THIEF);
    assertThat(abilities()).containsExactlyInAnyOrderElementsOf(listed(page, 0));

    List<MatchResult> steps = STEP.matcher(page).results().toList();
    for (MatchResult step : steps) {
      Files.write(directory.resolve("audit.jsonl"), audit.lines());
      follow(step.group(2));
      int number = Integer.parseInt(step.group(1));
      if (number == 1) {
        awaitRemoval();
      }
      assertThat(abilities())
          .as("after step " + number)
          .containsExactlyInAnyOrderElementsOf(listed(page, number));
    }

    assertThat(listed(page, steps.size())).isEqualTo(listed(page, Integer.MAX_VALUE));
    assertThat(ask("losses")).as("data that the runbook has destroyed").isEmpty();
  }

  private void follow(String step) throws IOException {
    for (MatchResult block : BLOCK.matcher(step).results().toList()) {
      if (block.group(1).equals("sh")) {
        block.group(2).lines().forEach(this::eventually);
      } else {
        ask(block.group(2));
      }
    }
  }

  private void awaitRemoval() {
    await()
        .atMost(ClusterOnAnvil.PATIENCE)
        .until(() -> book.run("nova-kms kv list --app-keys shop-a").err().contains("not ACTIVE"));
  }

  private static List<String> listed(String page, int lastStep) {
    return ROW.matcher(page)
        .results()
        .filter(row -> row.group(2).equals("forever") || Integer.parseInt(row.group(2)) > lastStep)
        .map(row -> row.group(1))
        .toList();
  }

  private List<String> abilities() throws IOException {
    List<String> abilities = new ArrayList<>(ask("abilities"));
    TestShell.Result set =
        await()
            .atMost(ClusterOnAnvil.PATIENCE)
            .until(
                () -> book.run("nova-kms secret set token" + AS_THIEF),
                result -> result.status() == 0 || result.err().contains("not an admin"));
    if (set.status() == 0) {
      abilities.add("Set, list and delete secrets as an admin");
    }
    return abilities;
  }

  /** Sends the name of a step or an example's code. Each of its calls has a deadline. */
  private List<String> ask(String request) throws IOException {
    python.outputWriter(UTF_8).append(TextNode.valueOf(request) + "\n").flush();
    String line = python.inputReader(UTF_8).readLine();
    assertThat(line).as("%s", Files.readString(directory.resolve("python.log"))).isNotNull();
    return StrictJson.value(line).valueStream().map(JsonNode::asText).toList();
  }

  private void eventually(String command) {
    await().atMost(ClusterOnAnvil.PATIENCE).untilAsserted(() -> book.run(command).ok());
  }
}
