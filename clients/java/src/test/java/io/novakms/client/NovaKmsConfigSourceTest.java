package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Unavailable;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Values of a cluster as configuration, and what becomes of it where there is no cluster. */
class NovaKmsConfigSourceTest {
  private static final String NAME = "nova-kms/db.password";
  private static final String SECRET = "nova-kms-secret/db";

  private final InstanceKeys keys = TestKeys.random();
  private final FakeNode node = new FakeNode(keys.teePubkey());
  private final NovaKmsConfigSource source =
      new NovaKmsConfigSource(() -> NovaKms.nodes(Nodes.listed(node.node()), keys));

  private final AtomicInteger reads = new AtomicInteger();
  private final CompletableFuture<Void> isReading = new CompletableFuture<>();
  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

  /** Its secret has the number of the read, and its first read waits for {@link #mayEnd}. */
  private final NovaKmsConfigSource slow =
      new NovaKmsConfigSource(
          () -> {
            String secret = "read " + reads.incrementAndGet();
            if (isReading.complete(null)) {
              mayEnd.join();
            }
            return new FakeKms("seed").setSecret("db", secret);
          });

  @AfterEach
  void close() {
    mayEnd.complete(null);
    node.close();
  }

  @Test
  void replacedAndDeletedSecretsAreNotReturned() {
    FakeKms kms = new FakeKms("seed");
    NovaKmsConfigSource overFake = new NovaKmsConfigSource(() -> kms);

    for (String secret : List.of("old", "new")) {
      kms.setSecret("db", secret);
      assertThat(overFake.getValue("nova-kms-secret/db")).isEqualTo(secret);
    }
    kms.delete(Secrets.key("db"));
    assertThat(overFake.getValue("nova-kms-secret/db")).isNull();
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "UNDECIDED"})
  void lastValueStaysWhileTheClusterCannotAnswer(FakeKms.Failure failure) {
    FakeKms kms = new FakeKms("seed").setSecret("db", "old");
    NovaKmsConfigSource overFake = new NovaKmsConfigSource(() -> kms);
    overFake.getValue("nova-kms-secret/db");
    kms.setSecret("db", "new").failNext(failure);

    assertThat(overFake.getValue("nova-kms-secret/db")).isEqualTo("old");
  }

  @Test
  void interruptedReadGivesOtherThreadsNoErrorAndNoOldValue() {
    for (String secret : List.of("old", "new")) {
      value(secret);
      Background.interrupted(() -> source.getValue(NAME));

      assertThat(source.getValue(NAME)).isEqualTo(secret);
    }
  }

  @Test
  void burstSharesOneReadThatBeginsAfterItsCalls() throws Exception {
    List<FutureTask<String>> burst =
        Stream.generate(() -> new FutureTask<>(() -> slow.getValue(SECRET))).limit(20).toList();

    var first = duringTheFirstRead();
    for (FutureTask<String> call : burst) {
      Background.untilItWaitsForALock(call);
    }
    mayEnd.complete(null);

    assertThat(first.get(1, TimeUnit.MINUTES)).isEqualTo("read 1");
    for (FutureTask<String> call : burst) {
      assertThat(call.get(1, TimeUnit.MINUTES)).isEqualTo("read 2");
    }
  }

  @Test
  void interruptEndsTheWaitForAnotherCallersRead() throws Exception {
    FutureTask<Boolean> keepsItsFlag =
        new FutureTask<>(
            () -> {
              assertThatThrownBy(() -> slow.getValue(SECRET)).isInstanceOf(Unavailable.class);
              return Thread.interrupted();
            });

    duringTheFirstRead();
    Background.untilItWaitsForALock(keepsItsFlag).interrupt();

    assertThat(keepsItsFlag.get(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void slowReadDelaysNoOtherName() throws Exception {
    duringTheFirstRead();

    assertThat(Background.call(() -> slow.getValue(NAME)).get(1, TimeUnit.MINUTES)).isNull();
  }

  @Test
  void refusedInstanceGetsNoLastValue() {
    FakeKms kms = new FakeKms("seed").setSecret("db", "old");
    NovaKmsConfigSource overFake = new NovaKmsConfigSource(() -> kms);
    overFake.getValue("nova-kms-secret/db");
    kms.failNext(FakeKms.Failure.REFUSED);

    assertThatThrownBy(() -> overFake.getValue("nova-kms-secret/db"))
        .isInstanceOf(NovaKmsException.Refused.class);
  }

  @Test
  void valueThatTheCapsuleRuntimeNoLongerFindsIsNotReturned() {
    var responses = List.of("{\"value\": \"YQ==\"}", "{\"found\": false}").iterator();
    try (LocalServer runtime = LocalServer.answering(exchange -> responses.next());
        NovaKms kms = new CapsuleKms(new CapsuleApi(runtime.url()), false, NovaKms.DEADLINE)) {
      NovaKmsConfigSource overRuntime = new NovaKmsConfigSource(() -> kms);

      assertThat(overRuntime.getValue(NAME)).isEqualTo("a");
      assertThatThrownBy(() -> overRuntime.getValue(NAME))
          .isInstanceOf(NovaKmsException.Undecided.class);
    }
  }

  @Test
  void otherNamesNeverReachTheCluster() {
    assertThat(source.getValue("db.password")).isNull();
    assertThat(source.getValue("nova-kms/")).isNull();
    assertThat(source.getPropertyNames()).isEmpty();
    assertThat(source.getProperties()).isEmpty();
    assertThat(node.requests).isEmpty();
  }

  @Test
  void clusterThatIsAwayIsNoMissingValue() {
    node.close();
    SmallRyeConfig config = besideOther(100, "from a file");

    assertThatThrownBy(() -> config.getOptionalValue(NAME, String.class))
        .isInstanceOf(Unavailable.class);
    // The next one does not wait again.
    long start = System.nanoTime();
    assertThatThrownBy(() -> source.getValue(NAME + 2)).isInstanceOf(Unavailable.class);
    assertThat(System.nanoTime() - start).isLessThan(4_000_000_000L);
  }

  @Test
  void missingValueLeavesTheOthersTheirSay() {
    node.errorStatus = 404;
    node.errorCode = "not_found";
    SmallRyeConfig config = besideOther(100, "from a file");

    assertThat(config.getValue(NAME, String.class)).isEqualTo("from a file");
  }

  @Test
  void environmentVariableStandsAboveIt() {
    value("of the cluster");
    SmallRyeConfig config = besideOther(300, "of the environment");

    assertThat(config.getValue(NAME, String.class)).isEqualTo("of the environment");
  }

  @Test
  void variablesOfNovaKmsItselfDoNotOverrideValues() {
    FakeKms kms = new FakeKms("seed");
    Stream.of("settings", "client.via", "greeting").forEach(key -> kms.put(key, new byte[] {'a'}));
    Map<String, String> variables =
        Stream.of("SETTINGS", "CLIENT_VIA", "KEY_FILE", "GREETING")
            .collect(Collectors.toMap(name -> "NOVA_KMS_" + name, name -> "variable"));
    NovaKmsConfigSource values = new NovaKmsConfigSource(() -> kms);
    SmallRyeConfig config =
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .withSources(values, new OwnVariablesConfigSource(values, variables.keySet()))
            .withSources(new EnvConfigSource(variables, 300))
            .build();

    assertThat(Stream.of("settings", "client.via", "key-file", "greeting"))
        .map(key -> config.getOptionalValue("nova-kms/" + key, String.class).orElse("unset"))
        .containsExactly("a", "a", "unset", "variable");
  }

  @Test
  void appsFileStillSuppliesAMissingValueBehindAVariableOfNovaKms(@TempDir Path app)
      throws IOException {
    ConfigSource above =
        new OwnVariablesConfigSource(
            new NovaKmsConfigSource(() -> new FakeKms("seed")), Set.of("NOVA_KMS_SETTINGS"));

    assertThat(inApp(app, "nova-kms/settings=file", () -> above.getValue("nova-kms/settings")))
        .isEqualTo("file");
  }

  @Test
  void sourcesClientIsClosedWhenTheAppStops(@TempDir Path app) throws IOException {
    Map<String, String> settings =
        Map.of(
            "nova-kms.client.via",
            "capsule",
            "nova-kms.client.capsule-url",
            node.node().url().toString());
    ConfiguredCluster cluster = new ConfiguredCluster(new ClientSettings(settings::get));
    NovaKms kms = cluster.get();
    SmallRyeConfig config =
        new SmallRyeConfigBuilder().withSources(new NovaKmsConfigSource(cluster)).build();

    inApp(
        app,
        "",
        () -> {
          ClassLoader loader = Thread.currentThread().getContextClassLoader();
          ConfigProviderResolver.instance().registerConfig(config, loader);
          NovaKmsProducer.closeConfigSources(app);
          return null;
        });

    assertThat(cluster.get()).isNotSameAs(kms);
  }

  @Test
  void withoutSettingsOnlyAHigherSourceCanSupplyAValue() {
    SmallRyeConfig config =
        new SmallRyeConfigBuilder()
            .withSources(
                new NovaKmsConfigSource(),
                new PropertiesConfigSource(Map.of(NAME, "for tests", "other", "a"), "file", 100),
                new PropertiesConfigSource(Map.of(NAME + 2, "b"), "environment", 300))
            .build();

    assertThatThrownBy(() -> config.getValue(NAME, String.class))
        .hasMessageContaining("needs nova-kms.client.via");
    assertThat(config.getValue("other", String.class)).isEqualTo("a");
    assertThat(config.getValue(NAME + 2, String.class)).isEqualTo("b");
  }

  @Test
  void serverFindsIt() throws Exception {
    Path resources = Path.of("src/main/resources/META-INF");
    assertThat(Files.readString(resources.resolve("services/" + ConfigSource.class.getName())))
        .isEqualToIgnoringNewLines(
            NovaKmsConfigSource.class.getName()
                + OwnVariablesConfigSource.class.getName()
                + NoCacheConfigSource.class.getName());
    assertThat(resources.resolve("beans.xml")).exists();
  }

  /** Maven's {@code jar-with-dependencies} would keep it instead of the app's own file. */
  @Test
  void libraryHasNoPropertiesFile() {
    assertThat(Path.of("src/main/resources/META-INF/microprofile-config.properties"))
        .doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"other=1, 0", "mp.config.cache.duration=7, 7"})
  void payarasCacheIsOffUnlessTheAppSetsIt(String properties, String duration, @TempDir Path app)
      throws IOException {
    Supplier<String> setting =
        () -> ConfigProvider.getConfig().getValue("mp.config.cache.duration", String.class);

    assertThat(inApp(app, properties, setting)).isEqualTo(duration);
  }

  static Stream<String> awkwardValues() {
    String alphabet = "$${{}}\\\\:,a ";
    Random random = new Random(1);
    Supplier<String> drawn =
        () ->
            random
                .ints(8, 0, alphabet.length())
                .mapToObj(i -> alphabet.substring(i, i + 1))
                .collect(Collectors.joining());
    return Stream.concat(
        Vectors.cases("config-values", "").map(JsonNode::stringValue),
        Stream.generate(drawn).limit(50));
  }

  @ParameterizedTest
  @MethodSource("awkwardValues")
  void valuesAndSecretsArriveUnchanged(String text) {
    FakeKms kms = new FakeKms("seed").setSecret("openai.key", text);
    kms.put("db.password", text.getBytes(StandardCharsets.UTF_8));
    SmallRyeConfig config =
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .withSources(new NovaKmsConfigSource(() -> kms))
            .withDefaultValue("url", "db://app:${nova-kms/db.password}@host")
            .build();

    assertThat(config.getValue(NAME, String.class)).isEqualTo(text);
    assertThat(config.getValue("nova-kms-secret/openai.key", String.class)).isEqualTo(text);
    assertThat(config.getValue("url", String.class)).isEqualTo("db://app:" + text + "@host");
  }

  @Test
  void undecidedKeyDoesNotHideTheOthers() {
    FakeKms kms = new FakeKms("seed").setSecret("set", "yes").failNext(FakeKms.Failure.UNDECIDED);
    NovaKmsConfigSource overFake = new NovaKmsConfigSource(() -> kms);

    assertThatThrownBy(() -> overFake.getValue(NAME))
        .isInstanceOf(NovaKmsException.Undecided.class);
    assertThat(overFake.getValue("nova-kms-secret/set")).isEqualTo("yes");
  }

  @Test
  void readsItsSettingsFromTheAppsPropertiesFile(@TempDir Path app) throws IOException {
    assertThatThrownBy(
            () ->
                inApp(
                    app,
                    "nova-kms.client.via=${mode}\nmode=nodes",
                    () -> new NovaKmsConfigSource().getValue(NAME)))
        .hasMessage("nova-kms.client.rpc-url (NOVA_KMS_CLIENT_RPC_URL) is missing");
  }

  @Test
  void misspelledPinInTheAppsPropertiesFileIsAnError(@TempDir Path app) {
    String properties = "nova-kms.client.via=capsule\nnova-kms.client.cluster_key=0x12";

    assertThatThrownBy(() -> inApp(app, properties, () -> new NovaKmsConfigSource().getValue(NAME)))
        .hasMessageContaining("rename it to nova-kms.client.cluster-key");
  }

  @Test
  void valueIsNotProtectedIfTheAppTurnsExpressionsOff(@TempDir Path app) throws IOException {
    value("a${b");

    assertThat(
            inApp(app, "mp.config.property.expressions.enabled=false", () -> source.getValue(NAME)))
        .isEqualTo("a${b");
  }

  /** Runs {@code call} in an app with this {@code microprofile-config.properties}. */
  private static String inApp(Path app, String properties, Supplier<String> call)
      throws IOException {
    Path folder = Files.createDirectory(app.resolve("META-INF"));
    Files.writeString(folder.resolve("microprofile-config.properties"), properties);
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {app.toUri().toURL()}, before)) {
      Thread.currentThread().setContextClassLoader(loader);
      return call.get();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /** Starts the first read of {@link #slow}, and returns once it waits. */
  private CompletableFuture<String> duringTheFirstRead() throws Exception {
    CompletableFuture<String> first = Background.call(() -> slow.getValue(SECRET));
    isReading.get(1, TimeUnit.MINUTES);
    return first;
  }

  private void value(String text) {
    String base64 = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    node.answer =
        none ->
            Json.object().put("key", "db.password").put("value", base64).put("updated_at_ms", 5);
  }

  /** The source, and another one of {@code ordinal} that has {@code value}. */
  private SmallRyeConfig besideOther(int ordinal, String value) {
    ConfigSource other = new PropertiesConfigSource(Map.of(NAME, value), "other", ordinal);
    return new SmallRyeConfigBuilder().withSources(source, other).build();
  }
}
