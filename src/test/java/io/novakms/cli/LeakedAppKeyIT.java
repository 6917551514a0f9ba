package io.novakms.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.setup.IdentityFile;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.OrphanGuard;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Follows the runbook for a leaked app key with {@code nova-kms server} on a real EVM. The app, the
 * thief and the page's Python examples run in {@code guide/leaked_app_key.py}.
 */
@Tag("long")
@EnabledIfSystemProperty(named = "kms.python", matches = ".+")
@ExtendWith(AnvilExtension.class)
class LeakedAppKeyIT {
  private static final String PAGE = "leaked-app-key.md";
  private static final Pattern STEP = Pattern.compile("(?s)\n## (\\d+)\\. (.*?)(?=\n## )");
  private static final Pattern BLOCK = Pattern.compile("(?s)```(sh|python)\n(.*?)```");
  private static final Pattern ROW = Pattern.compile("\\| (.+) \\| (\\d+|forever) \\|");
  private static final String AS_THIEF = " --app 2 --key shop-a/wallet.key";

  @TempDir private Path directory;
  private Process server;
  private Runbook book;
  private Process python;

  @BeforeEach
  void start(Anvil anvil) throws IOException {
    DevChain chain = DevChain.deploy(anvil.url());
    TestShell shell = new ClusterOnAnvil(chain, directory).shell();
    book = new Runbook(PAGE, shell, directory);
    book.set("since", Instant.now());
    book.set("name", "unguessed");
    startServer(shell);
    book.run("nova-kms init-app shop-a").ok();
    book.run("nova-kms init-app shop-b").ok();
    book.run("nova-kms registry register --app 2 --identity shop-a shop-b").ok();
    await()
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> book.run("nova-kms kv list --app-keys shop-b").ok());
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
                "NOVA_KMS_CLIENT_CA_FILE",
                directory.resolve("ca/ca.pem").toString(),
                "NOVA_KMS_CLIENT_RPC_URL",
                anvil.url().toString(),
                "NOVA_KMS_CLIENT_REGISTRY",
                chain.appRegistry().address().address(),
                "NOVA_KMS_CLIENT_KMS_APP_ID",
                chain.kmsAppId().toString()));
    python = program.redirectError(directory.resolve("python.log").toFile()).start();
  }

  private void startServer(TestShell shell) throws IOException {
    Path node = directory.resolve("node-1");
    int port = FreePorts.next();
    shell
        .run(
            "init",
            node,
            "--dev-ca=" + directory.resolve("ca"),
            "--port=" + port,
            "--health-port=" + FreePorts.next(),
            "--set=KMS_OPERATORS=" + DevChain.OWNER,
            "--set=KMS_NODE_TICK_SECONDS=1",
            "--set=KMS_GATE_LEASE_SECONDS=60",
            "--set=KMS_WARM_UP_SECONDS=0",
            "--set=CHAIN_TIMEOUT_SECONDS=20",
            // Each transaction may move the chain's time ahead by a second.
            "--set=MAX_CLOCK_SKEW_MS=3600000",
            "--set=REGISTRY_CACHE_TTL_SECONDS=1",
            "--set=RATE_LIMIT_PER_MINUTE=100000",
            "--set=NONCE_RATE_LIMIT_PER_MINUTE=100000",
            "--set=PUBLIC_RATE_LIMIT_PER_MINUTE=100000")
        .ok();
    shell.with("KMS_CA_FILE", directory.resolve("ca/ca.pem"));
    shell.run("registry", "register", "--identity", node).ok();
    shell.run("registry", "fund", "all", "1").ok();
    book.set("url", "https://localhost:" + port);
    book.set("logs", node);
    ProcessBuilder command =
        new ProcessBuilder(
            BuiltWar.path().resolveSibling("bin/nova-kms").toString(),
            "server",
            node.toString(),
            "--heap=384m",
            "--java-option=-XX:TieredStopAtLevel=1");
    command.environment().put("JAVA_HOME", System.getProperty("java.home"));
    server =
        command
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("node-1.log").toFile())
            .start();
    OrphanGuard.ofThisJvm().add(server.toHandle());
  }

  @AfterEach
  void stop() {
    if (python != null) {
      python.destroyForcibly();
    }
    if (server != null) {
      server.descendants().forEach(ProcessHandle::destroyForcibly);
      server.onExit().orTimeout(2, TimeUnit.MINUTES).join();
      OrphanGuard.ofThisJvm().drop(server.toHandle());
    }
  }

  @Test
  void afterEachStepTheThiefCanDoExactlyWhatThePageLists() throws IOException {
    String page = Files.readString(Path.of("docs/guide", PAGE));
    eventually("nova-kms secret set token --app 2");
    ask("prepare");
    eventually("nova-kms node backup --download before-leak.backup --node $url");
    ask("steal");
    eventually("nova-kms secret set planted" + AS_THIEF);
    eventually("nova-kms key disable frozen --unused" + AS_THIEF);
    assertThat(abilities()).containsExactlyInAnyOrderElementsOf(listed(page, 0));

    List<MatchResult> steps = STEP.matcher(page).results().toList();
    for (MatchResult step : steps) {
      int number = Integer.parseInt(step.group(1));
      if (number == 3) {
        assertFailedCopyChangesNothing(step.group(2));
      }
      follow(step.group(2));
      if (number == 1) {
        awaitRemoval();
      }
      assertThat(abilities())
          .as("after step " + number)
          .containsExactlyInAnyOrderElementsOf(listed(page, number));
    }

    assertThat(listed(page, steps.size())).isEqualTo(listed(page, Integer.MAX_VALUE));
    assertThat(ask("losses")).as("data that the runbook has destroyed").isEmpty();
    assertLogNamesTheSecretsReader();
    assertChangesWithoutAnEventAreListedAndUndone(steps.get(2).group(2));
    assertIncompleteLogUndoesEveryWrite(steps.get(2).group(2));
  }

  /** The thief has planted a value under this name for the copies. */
  private void assertFailedCopyChangesNothing(String step) throws IOException {
    List<String> blocks = BLOCK.matcher(step).results().map(block -> block.group(2)).toList();
    assertThat(blocks.get(1).replace("$name", "before-leak").lines().map(this::run))
        .extracting(TestShell.Result::status)
        .containsExactly(0, 1);
    List<String> before = ask("stored");

    assertThat(ask(blocks.get(2))).containsExactly("copy again");

    assertThat(ask("stored")).isEqualTo(before);
  }

  private void assertChangesWithoutAnEventAreListedAndUndone(String step) throws IOException {
    book.set("since", Instant.now());
    eventually("nova-kms node backup --download clean.backup --node $url");
    List<String> before = ask("stored");
    int examples = step.indexOf("```python");
    follow(
        step.substring(0, examples)
            .replace("after-leak", "unlogged")
            .replace("before-leak", "clean"));
    ask("change_unlogged");

    follow(step.substring(examples));

    assertThat(ask("unexplained")).containsExactly("limit", "payee", "unlogged");
    assertThat(ask("stored")).isEqualTo(before);
  }

  private void assertIncompleteLogUndoesEveryWrite(String step) throws IOException {
    ask("is_log_complete = False");
    // The cluster has rotated since the backup.
    follow(step.replace("after-leak", "again").replace("--json", "--json --older-generation"));

    assertThat(ask("stored"))
        .contains("untouched=b'genuine'")
        .noneMatch(value -> value.startsWith("nova-kms/restored/"));
  }

  private void assertLogNamesTheSecretsReader() throws IOException {
    String page = Files.readString(Path.of("docs/reference/audit.md"));
    String command = BLOCK.matcher(page).results().findFirst().orElseThrow().group(2);

    assertThat(run(command).ok().out().lines())
        .allMatch(event -> event.contains("secrets/token"))
        .anyMatch(event -> event.contains("data.read") && event.contains(book.get("leaked")));
  }

  private void follow(String step) throws IOException {
    for (MatchResult block : BLOCK.matcher(step).results().toList()) {
      if (block.group(1).equals("sh")) {
        block.group(2).lines().forEach(this::eventually);
      } else {
        assertThat(ask(block.group(2))).isEmpty();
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
    TestShell.Result derived =
        await()
            .atMost(ClusterOnAnvil.PATIENCE)
            .until(
                () -> book.run("nova-kms derive frozen --app-keys shop-b"),
                result -> result.status() == 0 || result.err().contains("was disabled by"));
    if (derived.status() != 0) {
      abilities.add("Keep a key locked");
    }
    return abilities;
  }

  /** Sends the name of a step or an example's code. Each of its calls has a deadline. */
  private List<String> ask(String request) throws IOException {
    python.outputWriter(UTF_8).append(StringNode.valueOf(request) + "\n").flush();
    String line = python.inputReader(UTF_8).readLine();
    assertThat(line).as("%s", Files.readString(directory.resolve("python.log"))).isNotNull();
    return StrictJson.value(line).valueStream().map(JsonNode::asString).toList();
  }

  private void eventually(String command) {
    await().atMost(ClusterOnAnvil.PATIENCE).untilAsserted(() -> run(command).ok());
  }

  /** Runs a command with the page's nodes and redirection. */
  private TestShell.Result run(String line) {
    String[] parts = line.replace("node-1 node-2 node-3", "$logs").split(" > ");
    TestShell.Result result = book.run(parts[0]);
    try {
      if (parts.length > 1) {
        Files.writeString(directory.resolve(parts[1]), result.out());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return result;
  }
}
