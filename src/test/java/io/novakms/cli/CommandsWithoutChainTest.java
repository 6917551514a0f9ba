package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.FreePorts;
import io.novakms.registry.ScriptedProvider;
import io.novakms.tool.ClusterSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The command while its provider refuses everything, and the node still serves. */
class CommandsWithoutChainTest {
  private static final int UNAVAILABLE = ExitCode.UNAVAILABLE.number();
  private static DevCluster cluster;

  private final TestShell shell = DevApps.ownerShell(cluster);

  @AutoClose
  private final ScriptedProvider provider =
      ScriptedProvider.inFrontOf(
          ClusterSettings.of(
                  Optional.of(DevSetup.settingsFile(cluster)), Optional.empty(), Map.of())
              .rpc());

  @TempDir private Path home;

  @BeforeAll
  static void start() {
    cluster = new DevSetup().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void useOnceAndLoseTheChain() {
    JsonNode environment = cluster.description().path("env");
    environment.properties().forEach(one -> shell.with(one.getKey(), one.getValue().asString()));
    shell.with("HOME", home).piping("kept");
    run("kv", "put", "key").ok();
    provider.reply(403, "");
  }

  @Test
  void appReadsAtTheNodesThatTheRegistryListedBefore() {
    Result read = run("kv", "get", "key").ok();

    assertThat(read.out()).isEqualTo("kept");
    assertThat(read.err()).contains("HTTP status 403", "Using the nodes that the registry listed");
  }

  @Test
  void commandsUseALaterProviderIfTheFirstOnesAreDead() throws IOException {
    Path settings = DevSetup.settingsFile(cluster);
    URI working = ClusterSettings.of(Optional.of(settings), Optional.empty(), Map.of()).rpc();
    String urls = "http://127.0.0.1:" + FreePorts.next() + "," + provider.url() + "," + working;
    Path file =
        Files.writeString(
            home.resolve("three.env"),
            Files.readString(settings).replace(working.toString(), urls));

    Result status = shell.run("cluster", "status", "--settings", file.toString()).ok();

    assertThat(status.err()).doesNotContain("403");
    shell.run("registry", "list", "--settings", file.toString()).ok();
  }

  @Test
  void clusterStatusShowsTheLastKnownMembersAndFails() {
    Result table = run("cluster", "status");
    JsonNode json = StrictJson.value(run("cluster", "status", "--json").out());

    assertThat(table.status()).isNotZero();
    assertThat(table.out())
        .containsPattern(cluster.url() + " +serving")
        .contains("1 of 1 last known members serve. The present members are unknown.");
    assertThat(json.path("majority").isNull()).isTrue();
    assertThat(json.path("members_as_of").isString()).isTrue();
  }

  @Test
  void clusterStatusWaitsForTheChain() {
    shell.onProgress("HTTP status 403", provider::behave);

    assertThat(run("cluster", "status", "--wait").ok().out()).contains("1 of 1 members serve");
  }

  @Test
  void secretIsNotSentToANodeThatMayHaveBeenRemoved() {
    Result set =
        run(
            "secret",
            "set",
            "TOKEN",
            "--app",
            cluster.description().at("/apps/0/app_id").asString());

    assertThat(set.status()).as(set.err()).isEqualTo(UNAVAILABLE);
  }

  @Test
  void appDoesNotUseAListThatIsOlderThanAnyGracePeriod() throws IOException {
    changeCache(text -> text.replaceFirst("\"20\\d\\d-", "\"2020-"));

    assertThat(run("kv", "get", "key").status()).isEqualTo(UNAVAILABLE);
    assertThat(run("cluster", "status").out()).contains("last known members");
  }

  @Test
  void damagedListIsIgnoredAndReplaced() throws IOException {
    changeCache(text -> text.substring(0, text.length() / 2));
    assertThat(run("kv", "get", "key").status()).isEqualTo(UNAVAILABLE);

    provider.behave();
    run("cluster", "status").ok();
    provider.reply(403, "");

    run("kv", "get", "key").ok();
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "other/.cache", "other/.cache/nova-kms"})
  void rootCreatesNothingInTheHomeOfAnotherUser(String existing) throws IOException {
    Path innermost = Files.createDirectories(home.resolve(existing));
    giveAway(innermost);
    provider.behave();
    shell.with("HOME", home.resolve("other"));

    assertThat(run("kv", "get", "key").ok().err()).isEmpty();
    assertThat(innermost).isEmptyDirectory();
  }

  @Test
  void rootSavesItsListInItsOwnCacheOnTheVolumeOfAnotherUser() throws IOException {
    Path cache = Files.createDirectories(home.resolve("volume/cache"));
    giveAway(cache.getParent());
    provider.behave();
    shell.with("XDG_CACHE_HOME", cache);

    run("kv", "get", "key").ok();

    assertThat(cache.resolve("nova-kms")).isNotEmptyDirectory();
  }

  @Test
  void userIsToldIfRootHasTakenTheirCache() throws IOException {
    giveAway(home);
    // A file blocks even root, who runs this test.
    Path blocked = Files.createFile(home.resolve("taken")).resolve("nova-kms");
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    String owner = Files.getOwner(home).getName();

    LastKnownNodes.write(
        new CacheDirectory(blocked, "other"), "a", List.of(), new PrintStream(err));
    assertThat(err.size()).isZero();
    LastKnownNodes.write(new CacheDirectory(blocked, owner), "a", List.of(), new PrintStream(err));
    assertThat(err.toString(StandardCharsets.UTF_8)).contains(blocked.toString(), "chown");
  }

  private static void giveAway(Path directory) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can give files away");
    Files.setAttribute(directory, "unix:uid", 4711);
  }

  private void changeCache(UnaryOperator<String> change) throws IOException {
    try (Stream<Path> files = Files.list(home.resolve(".cache/nova-kms"))) {
      Path file = files.findFirst().orElseThrow();
      Files.writeString(file, change.apply(Files.readString(file)));
    }
  }

  private Result run(Object... arguments) {
    return shell.run(
        Stream.concat(Stream.of(arguments), Stream.of("--rpc", provider.url())).toArray());
  }
}
