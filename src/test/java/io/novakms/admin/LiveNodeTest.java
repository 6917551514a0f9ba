package io.novakms.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.auth.RateLimitedException;
import io.novakms.config.KmsConfig;
import io.novakms.config.KmsConfigLoader;
import io.novakms.config.LiveSettings;
import io.novakms.config.LoadedConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.disk.HangingFiles;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.ScrapeFormat;
import io.novakms.model.AppId;
import io.novakms.node.Finding;
import io.novakms.node.NodeObserver;
import io.novakms.tee.Tee;
import io.novakms.testing.AuditLines;
import io.novakms.testing.FakeTee;
import io.novakms.testing.LogLines;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.OfflineWorld;
import io.novakms.wiring.NodeGraph;
import io.novakms.wiring.TickBean;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts of a whole node follow its edited {@code node.env}, and report what they don't. */
class LiveNodeTest {
  private static final AppId APP = AppId.of(7);
  private static final String NEEDED =
      """
      IN_ENCLAVE=false
      NOVA_APP_REGISTRY_ADDRESS=0x5fbdb2315678afecb367f032d93f642f64180aa3
      KMS_REGISTRY_ADDRESS=0xe7f1725e7734ce288f8367e1bb143e90bb3f0512
      KMS_APP_ID=49
      KMS_DATA_DIR=none
      """;

  @TempDir Path directory;
  @AutoClose private final AuditLines audit = new AuditLines();
  @AutoClose private final LogLines log = new LogLines("io.novakms.config");
  @AutoClose private NodeGraph node;
  private final ManualTime time = new ManualTime();

  @BeforeEach
  void start() throws IOException {
    Files.writeString(directory.resolve("node.env"), NEEDED);
    Map<String, String> environment =
        Map.of("KMS_NODE_DIR", directory.toString(), "SYNC_BATCH_SIZE", "7");
    LoadedConfig loaded =
        KmsConfigLoader.load(
            new SmallRyeConfigBuilder()
                .withSources(new PropertiesConfigSource(environment, "environment", 300))
                .build());
    OfflineWorld world =
        new OfflineWorld(time, time, Runnable::run) {
          @Override
          public Tee tee(KmsConfig config, CryptoProviders crypto) {
            return new FakeTee(Members.wallet(1), Members.KEY);
          }

          @Override
          public LiveSettings settings(KmsConfig config) {
            return loaded.live();
          }
        };
    node = new NodeGraph(loaded.config(), world);
  }

  @Test
  void storeRateLimitsAndSafetyCheckFollowAnEditThatIsAudited() throws IOException {
    edit("KMS_APP_STORAGE_EXCEPTIONS=7=20MB\nKMS_APP_RATE_EXCEPTIONS=7=1\n");

    assertThat(node.store().limits().quotaOf(APP)).isEqualTo(20 << 20);
    node.limits().checkApp(APP, 1, 1);
    assertThatExceptionOfType(RateLimitedException.class)
        .isThrownBy(() -> node.limits().checkApp(APP, 1, 1));
    assertThat(check().settings()).containsEntry("KMS_APP_STORAGE_EXCEPTIONS", "7=20971520");
    assertThat(audit.events())
        .filteredOn(event -> event.path("event").asString().equals("settings.change"))
        .extracting(event -> event.path("detail").asString())
        .containsExactly(
            "KMS_APP_STORAGE_EXCEPTIONS changed from none to 7=20971520",
            "KMS_APP_RATE_EXCEPTIONS changed from none to 7=1");
  }

  @Test
  void unappliedSettingIsAFindingAndIsLoggedOnceWithoutSecrets() throws IOException {
    edit("KMS_KEYSTORE_PASSWORD=hunter2\nSYNC_BATCH_SIZE=8\n");
    edit("KMS_APP_RATE_EXCEPTIONS=4711=many\nKMS_METRICS_TOKEN=hunter2\n");

    assertThat(check().findings())
        .extracting(Finding::code)
        .contains("restart_needed", "settings_overridden", "settings_refused");
    assertThat(check().findings().toString()).doesNotContain("hunter2", "4711=");
    assertThat(log.lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("need a restart: KMS_KEYSTORE_PASSWORD."),
            line -> assertThat(line).contains("overrides node.env for: SYNC_BATCH_SIZE."),
            line -> assertThat(line).contains("keeps its former settings", "'4711=many'"))
        .noneMatch(line -> line.contains("hunter2"));
  }

  @Test
  void eachFindingHasASeriesForAsLongAsItLasts() throws IOException {
    String series = "nova_kms_findings{code=\"%s\",severity=\"warning\"} 1.0";

    edit("KMS_OPERATORS=0x12\n");
    assertThat(findingsOfSettings()).containsExactly(series.formatted("settings_refused"));
    edit("KMS_OPERATOR=0x12\n");
    assertThat(findingsOfSettings()).containsExactly(series.formatted("settings_ignored"));
    edit("");
    assertThat(findingsOfSettings()).isEmpty();
  }

  private Stream<String> findingsOfSettings() {
    return new String(
            node.bean(NodeMetrics.class).scrape(ScrapeFormat.TEXT), StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.startsWith("nova_kms_findings{code=\"settings_"));
  }

  @Test
  void safetyCheckReportsADiskThatHangsAndTheFindingsThatNeedNoFile() {
    HangingFiles disk = new HangingFiles();
    SafetyCheck check =
        new SafetyCheck(
            node.bean(NodeObserver.class),
            node.bean(LiveSettings.class).current(),
            disk.owner(Optional.empty()));

    disk.hang();
    assertThat(check.run().findings())
        .extracting(Finding::code)
        .contains("files_not_checked", "no_journal");

    disk.resume();
    assertThat(check.run().findings())
        .extracting(Finding::code)
        .doesNotContain("files_not_checked");
  }

  private SafetyCheck.Report check() {
    return node.bean(SafetyCheck.class).run();
  }

  private void edit(String lines) throws IOException {
    Files.writeString(directory.resolve("node.env"), NEEDED + lines);
    for (int tick = 0; tick < 3; tick++) {
      time.advance(node.config().tick().interval());
      node.bean(TickBean.class).followSettings();
    }
  }
}
