package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.config.MemoryFileSystem;
import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The settings that {@code nova-kms init} chooses from the time between a chain's blocks. */
class InitOnChainsTest {
  private static final String TICK = "KMS_NODE_TICK_SECONDS";
  private static final String CONFIRMATIONS = "CHAIN_CONFIRMATIONS";
  private static final String MAX_AGE = "CHAIN_MAX_AGE_SECONDS";
  private static final String TTL = "REGISTRY_CACHE_TTL_SECONDS";

  private final MemoryRegistry chain = new MemoryRegistry();
  @AutoClose private final ScriptedProvider provider = ScriptedProvider.answering(chain);
  private final TestShell shell = new TestShell();
  @TempDir private Path directory;

  @BeforeEach
  void describeAClusterOnBase() {
    chain.chainId = 8453;
    chain.head = 5_000;
    chain.blockMillis = 2_000;
    shell
        .with("NODE_URL", provider.url())
        .with("NOVA_APP_REGISTRY_ADDRESS", "0x" + "11".repeat(20))
        .with("KMS_REGISTRY_ADDRESS", "0x" + "22".repeat(20))
        .with("KMS_APP_ID", 1);
  }

  @ParameterizedTest
  @CsvSource({
    "200, 0.2, 60, 60",
    "250, 0.25, 48, 60",
    "1000, 1, 12, 60",
    "2000, 2, 6, 60",
    "12000, 12, 2, 120"
  })
  void settingsFollowTheTimeBetweenBlocks(
      long blockMillis, String seconds, String confirmations, String maxAge) {
    chain.blockMillis = blockMillis;

    String printed = init("--json").ok().err();

    assertThat(written())
        .containsEntry(TICK, "24")
        .containsEntry(CONFIRMATIONS, confirmations)
        .containsEntry(MAX_AGE, maxAge)
        .containsEntry(TTL, "204");
    assertThat(printed)
        .contains("Chain 8453 makes a block every " + seconds + " s.")
        .contains(CONFIRMATIONS + "=" + confirmations)
        .contains("up to 10,800 calls a day");
  }

  @Test
  void secondProviderIsMeasuredIfTheFirstIsDownAndLengthensTheTick() {
    shell.with("NODE_URL", "http://127.0.0.1:" + FreePorts.next() + "," + provider.url());

    JsonNode found = init("--json").json().get("chain");

    assertThat(found.get("block_interval_ms").asInt()).isEqualTo(2_000);
    assertThat(found.get("idle_calls_a_day").asInt()).isEqualTo(11_520);
    assertThat(written()).containsEntry(TICK, "30").containsEntry(CONFIRMATIONS, "6");
  }

  @Test
  void ownTickIsKeptAndDecidesTheCallsAndTheLifetimeOfPermissions() {
    String printed = init("--set=" + TICK + "=10").ok().err();

    assertThat(written()).containsEntry(TICK, "10").containsEntry(TTL, "85");
    assertThat(printed).contains("25,920 calls a day", "takes up to 97 seconds");
  }

  @Test
  void ownLeaseKeepsTheTickThatFitsIt() {
    init("--set=KMS_GATE_LEASE_SECONDS=20").ok();

    assertThat(written()).doesNotContainKey(TICK).containsEntry(CONFIRMATIONS, "6");
  }

  @ParameterizedTest
  @CsvSource({"8453, true, false", "31337, false, false", "31337, true, true", "1337, true, true"})
  void developmentCaSkipsCustodiansOnlyOnAKnownDevelopmentChain(
      long id, boolean isReachable, boolean isCreated) {
    chain.chainId = id;
    if (!isReachable) {
      shell.with("NODE_URL", "http://127.0.0.1:" + FreePorts.next());
    }

    TestShell.Result result =
        shell.run("init", directory.resolve("node"), "--dev-ca", directory.resolve("ca"));

    if (isCreated) {
      result.ok();
      assertThat(written()).containsEntry("KMS_CUSTODIANS", "none");
    } else {
      assertThat(result.err()).contains("needs custodians", "KMS_CUSTODIANS=none", "--dev-ca");
      assertThat(directory).isEmptyDirectory();
    }
  }

  @Test
  void oneProviderOfAPublicChainHasToBeStated() {
    Path node = directory.resolve("node");

    TestShell.Result result =
        shell.run("init", node, "--dev-ca", directory.resolve("ca"), "--set=KMS_CUSTODIANS=none");

    assertThat(result.err()).contains("One provider", "KMS_ALLOW_SINGLE_PROVIDER=true");
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({"31337, true", "8453, false"})
  void onlyATrialIsAllowedToLiveInMemory(long id, boolean isAllowed) throws IOException {
    assumeTrue(MemoryFileSystem.holds(Path.of("/dev/shm")));
    chain.chainId = id;
    directory = Files.createTempDirectory(Path.of("/dev/shm"), "nova-kms");
    try {
      assertThat(init("--json").ok().err().contains("tmpfs")).isEqualTo(isAllowed);
      assertThat(written().containsKey("KMS_ALLOW_TMPFS")).isEqualTo(isAllowed);
    } finally {
      Directories.delete(directory);
    }
  }

  @Test
  void developmentChainKeepsTheShortTick() {
    chain.chainId = 31_337;

    assertThat(init("--json").ok().err()).contains("The development chain 31337", TICK + "=5 ");
    assertThat(written()).doesNotContainKeys(TICK, CONFIRMATIONS, TTL);
  }

  @Test
  void hostedProviderThatCannotBeReachedGetsEthereumsSettingsAndAWarning() {
    shell.with("NODE_URL", "https://127.0.0.1:" + FreePorts.next() + "/v3/s3cret");

    assertThat(init("--json").ok().err())
        .contains("could not be measured", "assume a block every 12 seconds")
        .doesNotContain("s3cret");
    assertThat(written()).containsEntry(TICK, "24").containsEntry(CONFIRMATIONS, "2");
  }

  @ParameterizedTest
  @CsvSource({"false, makes a block every 2 s", "true, makes blocks only on demand"})
  void chainIsMeasuredAlthoughEveryReusedConnectionIsClosed(boolean onDemand, String finding) {
    chain.minesOnDemand = onDemand;
    provider.follow(
        request -> {
          if (provider.requests() % 2 == 0) {
            throw new IOException("connection closed");
          }
          return provider.proper(request);
        });

    assertThat(init("--json").ok().err()).contains(finding);
  }

  @ParameterizedTest
  @CsvSource({"8453, 60", "84532, 60", "10, 6", "42161, 48", "987654, 2"})
  void publicChainWhoseBlocksCannotBeReadStillGetsConfirmations(long id, String confirmations) {
    chain.chainId = id;
    chain.methods.put("eth_getBlockByNumber", ScriptedProvider.error(-32601, "not found", ""));

    assertThat(init("--json").ok().err())
        .contains("could not be measured")
        .doesNotContain("development chain");
    assertThat(written()).containsEntry(TICK, "24").containsEntry(CONFIRMATIONS, confirmations);
  }

  @Test
  @Tag("ci")
  void chainWithoutNewBlocksIsNamedAndGetsNoPromiseAndNoLongerMaximumAge() {
    chain.chainId = 4_711;
    chain.blockMillis = 60_000;
    provider.changeEach(
        (call, answer) -> {
          if (answer.get("result") instanceof ObjectNode block) {
            block.putArray("transactions").add(block.get("hash"));
          }
          return answer;
        });

    assertThat(init("--json").ok().err())
        .contains("Warning (no_empty_blocks)", "Do not set only " + MAX_AGE)
        .doesNotContain("makes a block every", "takes up to");
    assertThat(written()).containsEntry(MAX_AGE, "120");
  }

  @Test
  void confirmationsThatWouldHideRemovalsAreRefused() {
    chain.minesOnDemand = true;

    assertThat(init("--set=" + CONFIRMATIONS + "=3").err())
        .contains("would keep its access without limit", CONFIRMATIONS + "=0");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void ownConfirmationsThatAreTooFewForTheChainAreReported() {
    chain.blockMillis = 200;

    assertThat(init("--set=" + CONFIRMATIONS + "=6").ok().err()).contains("covers only 1.2 s");
  }

  @Test
  void timingPrintsWhatInitWrites() {
    chain.blockMillis = 200;
    init("--json").ok();

    assertThat(shell.run("cluster", "timing").ok().out().lines())
        .containsExactlyElementsOf(
            Stream.of(TICK, CONFIRMATIONS, MAX_AGE, TTL)
                .map(name -> name + "=" + written().get(name))
                .toList());
  }

  @Test
  void timingPrintsDefaultsToReplaceTheValuesOfAFormerChain() {
    chain.minesOnDemand = true;

    assertThat(shell.run("cluster", "timing").ok().out().lines())
        .containsExactly(TICK + "=5", CONFIRMATIONS + "=0", MAX_AGE + "=0", TTL + "=60");
  }

  @Test
  void timingGuessesNothingIfTheBlocksCannotBeRead() {
    chain.methods.put("eth_getBlockByNumber", ScriptedProvider.error(-32601, "not found", ""));

    TestShell.Result result = shell.run("cluster", "timing");

    assertThat(result.status()).isEqualTo(ExitCode.UNAVAILABLE.number());
    assertThat(result.out()).isEmpty();
  }

  private TestShell.Result init(String option) {
    return shell.run(
        "init",
        directory.resolve("node"),
        "--dev-ca",
        directory.resolve("ca"),
        "--set=KMS_CUSTODIANS=none",
        "--set=KMS_ALLOW_SINGLE_PROVIDER=true",
        option);
  }

  private Map<String, String> written() {
    return SettingsFile.read(directory.resolve("node/node.env"));
  }
}
