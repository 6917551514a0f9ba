package io.novakms.monitoring;

import io.novakms.testing.Program;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What Prometheus itself says of the files, where its tool is there. */
@Tag("ci")
class PromtoolTest {
  private static final String ADVICE =
      "the alert rules were NOT tested: there is no promtool on the PATH; install it (Debian: in the"
          + " package prometheus)";

  private static Path promtool;

  /** Without one the tests are skipped, loudly; with {@code -Dkms.promtool=required} they fail. */
  @BeforeAll
  static void find() {
    Optional<Path> found =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .map(directory -> Path.of(directory, "promtool"))
            .filter(Files::isExecutable)
            .findFirst();
    if (found.isEmpty()) {
      if ("required".equals(System.getProperty("kms.promtool"))) {
        Assertions.fail(ADVICE);
      }
      // System.err goes into the report's files.
      new PrintStream(new FileOutputStream(FileDescriptor.err), true)
          .println("\n*** " + ADVICE + " ***\n");
      Assumptions.abort(ADVICE);
    }
    promtool = found.orElseThrow();
  }

  @Test
  void rulesAreRight() throws Exception {
    assertSucceeds("check", "rules", MonitoringFiles.ALERTS.toString());
  }

  @Tag("long")
  @Test
  void alertsFireWhenTheyShouldAndElseNot() throws Exception {
    assertSucceeds("test", "rules", MonitoringFiles.ALERT_TESTS.toString());
  }

  @Test
  void scrapeConfigurationIsRight() throws Exception {
    // The files that it names are the operator's.
    assertSucceeds("check", "config", "--syntax-only", MonitoringFiles.PROMETHEUS.toString());
  }

  @Test
  void queriesOfTheDashboardAreRightForPrometheusToo(@TempDir Path directory) throws Exception {
    ObjectMapper json = new ObjectMapper();
    ObjectNode file = json.createObjectNode();
    ArrayNode rules =
        file.putArray("groups").addObject().put("name", "dashboard").putArray("rules");
    List<Expression> expressions = new Dashboard().expressions();
    for (int i = 0; i < expressions.size(); i++) {
      rules.addObject().put("record", "panel:" + i).put("expr", expressions.get(i).text());
    }
    // JSON is YAML.
    Path written = directory.resolve("dashboard.yml");
    json.writeValue(written.toFile(), file);

    assertSucceeds("check", "rules", "--lint=none", written.toString());
  }

  /** Two nodes report these values at second 60. A backup from before 1970 stands for none. */
  @ParameterizedTest
  @CsvSource({
    "Age of the last backup, backup_timestamp_seconds, NaN, 50, 10",
    "Age of the last backup, backup_timestamp_seconds, NaN, NaN, 120",
    "Certificate time left, tls_certificate_expiry_timestamp_seconds, NaN, 100, 40",
    "Grace period left, gate_grace_left_seconds, 0, 30, 30",
    "Grace period left, gate_grace_left_seconds, 0, 0, 0",
    "Majority, majority_available, 0, 1, 1"
  })
  void panelCombinesTheReportsOfAllNodes(
      String panel, String metric, String first, String second, int shown, @TempDir Path directory)
      throws Exception {
    Expression query =
        new Dashboard()
            .expressions().stream()
                .filter(one -> one.where().equals(panel))
                .findFirst()
                .orElseThrow();
    String test =
        """
        tests:
          - interval: 1m
            input_series:
              - {series: 'nova_kms_%1$s{cluster="c",instance="a"}', values: '%2$s'}
              - {series: 'nova_kms_%1$s{cluster="c",instance="b"}', values: '%3$s'}
            promql_expr_test:
              - {expr: '%4$s', eval_time: 1m, exp_samples: [{labels: '{}', value: %5$s}]}
        """
            .formatted(metric, first, second, query.text(), shown);

    assertSucceeds("test", "rules", Files.writeString(directory.resolve("t.yml"), test).toString());
  }

  private static void assertSucceeds(String... arguments) throws Exception {
    List<String> line = new ArrayList<>(List.of(promtool.toString()));
    line.addAll(List.of(arguments));
    // It spends much of its time collecting garbage otherwise.
    new Program(line, Path.of(""), Map.of("GOGC", "800")).run(Duration.ofMinutes(5));
  }
}
