package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LiveSettingsTest {
  private static final Duration TICK = Duration.ofSeconds(15);
  private static final String ALICE = "0x" + "a1".repeat(20);
  private static final String BOB = "0x" + "b2".repeat(20);
  private static final String QUOTA = "MAX_APP_STORAGE_BYTES";
  private static final long DEFAULT_QUOTA = 10 << 20;

  @TempDir Path directory;

  private final Map<String, String> properties = new HashMap<>();
  private final Map<String, String> environment = new HashMap<>();
  private final List<String> applied = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<KmsConfig> announced = new ArrayList<>();
  private final Map<String, String> domain = new HashMap<>();
  private LiveSettings live;
  private long nanos;

  private record Source(String getName, int getOrdinal, Map<String, String> values)
      implements ConfigSource {
    @Override
    public Set<String> getPropertyNames() {
      return values.keySet();
    }

    @Override
    public String getValue(String name) {
      return values.get(name);
    }
  }

  @Test
  void everyLiveSettingFollowsTheFileTogetherAtTheSecondTick() throws IOException {
    start("");
    String lines =
        """
        MAX_APP_STORAGE_BYTES=20MB
        KMS_APP_STORAGE_EXCEPTIONS=7=30MB
        RATE_LIMIT_PER_MINUTE=120
        KMS_APP_RATE_LIMIT_PER_MINUTE=2
        KMS_APP_RATE_EXCEPTIONS=7=3
        NONCE_RATE_LIMIT_PER_MINUTE=4
        PUBLIC_RATE_LIMIT_PER_MINUTE=5
        KMS_OPERATORS=%s
        KMS_BACKUP_OPERATORS=%s
        DATA_SYNC_INTERVAL_SECONDS=6
        PEER_CACHE_TTL_SECONDS=7
        KMS_LOG_LEVELS=io.novakms.sync=fine
        """
            .formatted(ALICE, BOB);
    write(lines);

    ticks(1);
    assertThat(applied).isEmpty();
    ticks(5);

    assertThat(announced).containsExactly(live.current()).containsExactly(load().config());
    assertThat(live.logLevels()).hasToString("io.novakms.sync=DEBUG");
    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
    assertThat(applied)
        .hasSameSizeAs(lines.lines().toList())
        .contains(
            "RATE_LIMIT_PER_MINUTE changed from not set to 120",
            "KMS_OPERATORS changed from none to " + ALICE);
  }

  @Test
  void noLiveSettingIsSecret() {
    assertThat(Settings.ALL)
        .filteredOn(Setting::isLive)
        .allMatch(setting -> setting.sensitivity() == Sensitivity.PUBLIC);
  }

  @Test
  void removedLineFallsBackToTheInheritedEnvironmentOfTheServerCommand() throws IOException {
    properties.put(NodeFile.OVERRIDES_ENVIRONMENT, "true");
    environment.put(QUOTA, "30MB");
    start(QUOTA + "=20MB\nKMS_OPERATORS=" + ALICE + "\n");
    assertThat(quota()).isEqualTo(20 << 20);

    edit("");

    assertThat(quota()).isEqualTo(30 << 20);
    assertThat(live.current().auth().operators()).isEmpty();
  }

  @Test
  void systemPropertyIsFollowedWithoutAFile() {
    environment.putAll(TestConfigs.with("IN_ENCLAVE", "false"));
    live = load().live();

    properties.put("KMS_APP_STORAGE_EXCEPTIONS", "7=30MB");
    ticks(2);
    assertThat(live.current().apps().storageExceptions()).containsEntry(AppId.of(7), 30L << 20);
    properties.clear();
    ticks(2);
    assertThat(live.current().apps().storageExceptions()).isEmpty();
  }

  @Test
  void enclaveFollowsOnlyTheDrain() {
    environment.putAll(TestConfigs.REQUIRED);
    live = load().live();

    properties.putAll(Map.of("KMS_OPERATORS", ALICE, "KMS_DRAIN", "true"));
    ticks(3);

    assertThat(live.current().auth().operators()).isEmpty();
    assertThat(live.drainText()).isEqualTo("true");
  }

  @Test
  void drainFollowsTheFileUnlessASystemPropertyOverrulesIt() throws IOException {
    start("");
    edit("KMS_DRAIN=true\n");
    assertThat(live.drainText()).isEqualTo("true");

    properties.put("KMS_DRAIN", "false");
    assertThat(live.drainText()).isEqualTo("false");
    ticks(2);
    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
    assertThat(applied).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KMS_OPERATORS=0x12 | KMS_OPERATORS is not valid
          MAX_NONCES=many | MAX_NONCES is not valid
          KMS_METRICS_TOKEN=hunter2 | KMS_METRICS_TOKEN is not valid
          KMS_APP_ID= | KMS_APP_ID is not set
          SYNC_INTERVAL_SECONDS=1d | TOMBSTONE_RETENTION_MS is not valid
          KMS_LOG_LEVELS=io.novakms.audit=OFF | KMS_LOG_LEVELS is not valid
          KMS_LOG_LEVELS=io.novakms.snyc=DEBUG | KMS_LOG_LEVELS is not valid
          hunter2 | a line that is not NAME=value (see line 7)
          """)
  void oneFaultKeepsAllFormerSettingsUntilItIsCorrected(String line, String cause)
      throws IOException {
    start("");

    edit(QUOTA + "=20MB\n" + line + "\n");
    assertKept(cause);
    assertThat(live.status().toString()).doesNotContain("hunter2");

    edit(QUOTA + "=20MB\n");
    assertThat(quota()).isEqualTo(20 << 20);
    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
  }

  @Test
  void checksSeeTheOtherSettingsAsTheyAreRunning() throws IOException {
    start("");

    edit("MAX_KV_VALUE_SIZE_BYTES=64k\n" + QUOTA + "=100k\n");

    assertKept("MAX_KV_VALUE_SIZE_BYTES is not valid");
  }

  @Test
  void editThatWouldFailTheNextStartIsRefused() throws IOException {
    start("");

    edit("MAX_KV_VALUE_SIZE_BYTES=4MB\n" + QUOTA + "=2MB\n");

    assertKept("MAX_KV_VALUE_SIZE_BYTES");
  }

  @Test
  void missingOrEmptyFileKeepsTheSettingsAndRevealsNoPath() throws IOException {
    environment.putAll(TestConfigs.with("IN_ENCLAVE", "false"));
    start("KMS_OPERATORS=" + ALICE + "\n");

    Files.delete(file());
    ticks(2);
    assertKept("node.env does not exist");
    assertThat(live.status().problem().orElseThrow().summary()).doesNotContain("/");
    Files.writeString(file(), "");
    ticks(2);
    assertKept("node.env is empty");
  }

  @Test
  void noPrefixOfAFileThatIsBeingWrittenTakesEffect() throws IOException {
    start("KMS_OPERATORS=" + ALICE + "\n");
    String text = NodeFileTest.NEEDED + QUOTA + "=20971520\nKMS_OPERATORS=" + BOB + "\n";

    for (int length = 0; length <= text.length(); length++) {
      Files.writeString(file(), text.substring(0, length));
      ticks(1);
      assertThat(live.status().problem().isPresent()).isEqualTo(length >= 2);
    }
    assertKept("changes at every tick");
    ticks(1);
    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);

    assertThat(announced).hasSize(1);
  }

  @Test
  void fileWhoseWriterStoppedAnywhereNeverTakesEffect() throws IOException {
    start("KMS_OPERATORS=" + ALICE + "\nMAX_NONCES=9\n");
    String text =
        NodeFileTest.NEEDED + QUOTA + "=20971520\nKMS_OPERATORS=" + BOB + "\nMAX_NONCES=9\n";

    for (int length = 0; length < text.length(); length++) {
      Files.writeString(file(), text.substring(0, length));
      ticks(3);
      assertThat(announced).as("after %d characters", length).isEmpty();
      assertThat(live.status().problem()).isPresent();
    }
  }

  @Test
  void numberWithoutALineBreakWaitsForIt() throws IOException {
    start("");

    edit(QUOTA + "=2097152");
    assertKept("no line break follows it");
    edit(QUOTA + "=20971520\n");
    assertThat(quota()).isEqualTo(20 << 20);
  }

  @Test
  void fileThatStartedWithoutAFinalLineBreakCanStayWithoutOne() throws IOException {
    start("MAX_NONCES=9");

    edit(QUOTA + "=20MB\nMAX_NONCES=9");

    assertThat(quota()).isEqualTo(20 << 20);
  }

  @Test
  void ticksInQuickSuccessionOrAcrossAWriteConfirmNothing() throws IOException {
    start("");
    write(QUOTA + "=20MB\n");

    ticks(1);
    live.reread(nanos + 1);
    assertThat(announced).isEmpty();
    Files.setLastModifiedTime(file(), FileTime.fromMillis(1000));
    ticks(1);
    assertThat(announced).isEmpty();
  }

  @Test
  void otherChangesNeedARestartUntilTheyAreUndone() throws IOException {
    start("KMS_KEYSTORE_PASSWORD=hunter2\nHTTPS_PORT=443\n");

    edit(
        "KMS_KEYSTORE_PASSWORD=hunter3\nHTTPS_PORT=8443\nKMS_NODE_TICK_SECONDS=20\n"
            + QUOTA
            + "=20MB\n");

    assertThat(live.status().pendingRestart())
        .containsExactly("KMS_KEYSTORE_PASSWORD", "KMS_NODE_TICK_SECONDS", "HTTPS_PORT");
    assertThat(live.current().tick().interval()).isEqualTo(TICK);
    assertThat(live.current().shared())
        .containsEntry("KMS_NODE_TICK_SECONDS", "15")
        .containsEntry(QUOTA, "20971520");

    edit("KMS_KEYSTORE_PASSWORD=hunter2\nHTTPS_PORT=443\nKMS_NODE_TICK_SECONDS=15s\n");
    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
  }

  @Test
  void valueThatTheEnvironmentOverridesIsReportedAndNotApplied() throws IOException {
    environment.put(QUOTA, "10MB");
    start("");

    edit(QUOTA + "=20MB\n");

    assertThat(quota()).isEqualTo(DEFAULT_QUOTA);
    assertThat(live.status().overridden()).containsExactly(QUOTA);
    assertThat(load().live().status().overridden()).containsExactly(QUOTA);
  }

  @Test
  void misspelledNameIsWarnedAboutOnce() throws IOException {
    start("");

    edit("KMS_LOG_LEVEL=io.novakms=DEBUG\n");
    edit("KMS_LOG_LEVEL=io.novakms=DEBUG\n# More.\n");

    assertThat(warnings).singleElement().asString().endsWith("did you mean KMS_LOG_LEVELS?");
  }

  @Test
  void emptyValueInTheFileIsNotReportedAsOverridden() throws IOException {
    environment.put(QUOTA, "20MB");

    start(QUOTA + "=\n");

    assertThat(live.status().overridden()).isEmpty();
  }

  @Test
  void drainIsNotReadFromTheServersOtherSources() throws IOException {
    start("");
    SmallRyeConfigBuilder server =
        new SmallRyeConfigBuilder()
            .withSources(
                new Source("properties", 400, properties),
                new Source("cluster", 160, Map.of("KMS_DRAIN", "true")));

    assertThat(KmsConfigLoader.load(server.build()).live().drainText()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_OPERATOR, KMS_OPERATOR",
    "kms.operators, kms.operators",
    "HTTPS_PORT, HTTPS_PORT",
    "KMS_DRAIN, KMS_DRAIN",
    "MP_CONFIG_PROFILE, MP_CONFIG_PROFILE",
    "KMS_METRICS_TOKEN:hunter2, an unknown name"
  })
  void systemPropertyWithoutEffectIsReportedUntilItIsRemoved(String name, String subject)
      throws IOException {
    start("");

    properties.put(name, BOB);
    ticks(2);
    assertThat(live.status().ignored()).containsExactly(subject);
    properties.remove(name);
    ticks(2);
    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
  }

  @Test
  void mistakesThatTheNodeStartedWithAreReported() throws IOException {
    environment.put("KMS_DRAIN", "false");

    start("KMS_COLOUR=blue\nKMS_DRAIN=true\n");

    assertThat(live.status().ignored()).containsExactly("KMS_COLOUR", "KMS_DRAIN");
  }

  @Test
  void operatorWhoSurvivesInTheEnvironmentIsReported() throws IOException {
    environment.put("KMS_OPERATORS", ALICE);
    start("KMS_OPERATORS=" + ALICE + "\n");

    edit("KMS_OPERATORS=\n");
    assertThat(live.status().overridden()).containsExactly("KMS_OPERATORS");
    assertThat(load().live().status()).isEqualTo(live.status());
    edit("");
    assertThat(live.status().ignored()).containsExactly("KMS_OPERATORS");
    assertThat(warnings).singleElement().asString().contains("still set in the environment");
  }

  @Test
  void removingAnOverriddenLineEndsTheReport() throws IOException {
    environment.put(QUOTA, "30MB");
    start(QUOTA + "=20MB\n");

    edit("");

    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
  }

  @Test
  void editOfALineThatALaterOneRepeatsIsReportedButAppendingIsNot() throws IOException {
    start(QUOTA + "=20MB\n");

    edit(QUOTA + "=20MB\n" + QUOTA + "=30MB\n");
    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
    edit(QUOTA + "=40MB\n" + QUOTA + "=30MB\n");
    assertThat(live.status().ignored()).containsExactly(QUOTA);
  }

  @Test
  void operatorWhoWasRemovedInAnotherSourceOfTheServerNeedsARestart() throws IOException {
    domain.put("KMS_OPERATORS", ALICE);
    start("");

    domain.clear();
    ticks(2);

    assertThat(live.status().pendingRestart()).containsExactly("KMS_OPERATORS");
  }

  @ParameterizedTest
  @CsvSource({"Generated", "Generated in run %d"})
  void fileThatAToolKeepsRewritingTakesEffectAtTheThirdTick(String comment) throws IOException {
    start("");

    for (int tick = 1; tick <= 6; tick++) {
      write("# " + comment.formatted(tick) + "\n" + QUOTA + "=20MB\n");
      Files.setLastModifiedTime(file(), FileTime.fromMillis(tick * 1000L));
      ticks(1);
      assertThat(quota()).isEqualTo(tick < 3 ? DEFAULT_QUOTA : 20 << 20);
      assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_DRAIN=true MAX_NONCES=9",
    "KMS_DRAIN=true KMS_LOG_LEVELS=",
    "MAX_NONCES=9 KMS_DRAIN=true",
    "KMS_DRAIN=false MAX_NONCES=9 KMS_DRAIN=true"
  })
  void cutOffFileEndsNoDrainButDeletingTheLineDoes(String end) throws IOException {
    String lines = end.replace(' ', '\n') + "\n";
    String deleted = lines.replace("KMS_DRAIN=true\n", "");

    for (int length = 0; length < lines.length(); length++) {
      start(lines);
      String rest = lines.substring(0, length);
      edit(rest);
      assertThat(live.drainText().equals("true")).as(rest).isNotEqualTo(rest.equals(deleted));
    }
    edit(deleted);
    assertThat(live.drainText()).isNotEqualTo("true");
  }

  @Test
  void readingThatOutlastsTwoTicksIsReportedUntilItEnds() throws IOException {
    start("");
    List<Boolean> reported = new ArrayList<>();
    live.onChange(
        any -> {
          for (int tick = 1; tick <= 2; tick++) {
            live.noteTick(nanos + tick * TICK.toNanos());
            reported.add(live.status().problem().isPresent());
          }
        });

    edit(QUOTA + "=20MB\n");

    assertThat(reported).containsExactly(false, true);
    assertThat(live.status()).isEqualTo(SettingsStatus.CURRENT);
  }

  @Test
  void twoRequestedTicksThreeSecondsApartLockAnOperatorOut() throws IOException {
    start("KMS_NODE_TICK_SECONDS=30\nKMS_OPERATORS=" + ALICE + "\n");
    write("KMS_NODE_TICK_SECONDS=30\nKMS_OPERATORS=\n");

    live.reread(0);
    live.reread(Duration.ofSeconds(3).toNanos());

    assertThat(live.current().auth().operators()).isEmpty();
  }

  private void assertKept(String cause) {
    assertThat(announced).isEmpty();
    assertThat(quota()).isEqualTo(DEFAULT_QUOTA);
    assertThat(live.status().problem().orElseThrow().summary()).contains(cause);
  }

  private long quota() {
    return live.current().store().maxAppBytes();
  }

  private void start(String lines) throws IOException {
    properties.put("KMS_NODE_DIR", directory.toString());
    write(lines);
    live = load().live();
    live.onChange(announced::add);
  }

  private LoadedConfig load() {
    return KmsConfigLoader.load(
        new SmallRyeConfigBuilder()
            .withSources(
                new Source("properties", 400, properties),
                new Source("environment", 300, environment),
                new Source("domain", 110, domain))
            .build());
  }

  private void edit(String lines) throws IOException {
    write(lines);
    ticks(2);
  }

  private void write(String lines) throws IOException {
    Files.writeString(file(), NodeFileTest.NEEDED + lines);
  }

  private Path file() {
    return directory.resolve("node.env");
  }

  private void ticks(int count) {
    for (int i = 0; i < count; i++) {
      nanos += TICK.toNanos();
      live.reread(nanos)
          .ifPresent(
              update -> {
                update.applied().forEach(change -> applied.add(change.toString()));
                warnings.addAll(update.warnings());
              });
    }
  }
}
