package io.novakms.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.metrics.ScrapeFormat;
import io.novakms.testing.Exposition;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What the alert rules have to say to the operator who is woken by them. */
class AlertRulesTest {
  private static final Set<String> SEVERITIES = Set.of("critical", "warning", "info");
  private static final Pattern FIRES =
      Pattern.compile("alertname=\"([A-Za-z]+)\",alertstate=\"firing\"");
  private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);

  @Test
  void everyAlertSaysHowMuchItMattersAndWhatToDo() {
    assertThat(Rule.alerts())
        .isNotEmpty()
        .allSatisfy(
            rule -> {
              assertThat(rule.json().at("/labels/severity").asString()).isIn(SEVERITIES);
              assertThat(rule.json().at("/annotations/summary").asString()).isNotBlank();
              assertThat(rule.json().at("/annotations/description").asString()).isNotBlank();
            });
    assertThat(Rule.all().stream().map(Rule::name)).doesNotHaveDuplicates();
  }

  @Test
  void runbookOfEveryAlertIsAPlaceInTheDocs() {
    assertThat(Rule.alerts())
        .allSatisfy(
            rule -> {
              String[] link = rule.json().at("/annotations/runbook").asString().split("#", 2);
              Path file = Path.of(link[0]);
              assertThat(file).isRegularFile();
              if (link.length == 2) {
                assertThat(anchors(file)).contains(link[1]);
              }
            });
  }

  private static List<String> anchors(Path file) {
    return HEADING
        .matcher(MonitoringFiles.text(file))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^a-z0-9 -]", "").replace(' ', '-'))
        .toList();
  }

  @Test
  void everyAlertIsSeenToFireInTheTestsOfTheRules() {
    Set<String> seen =
        MonitoringFiles.yaml(MonitoringFiles.ALERT_TESTS)
            .path("tests")
            .valueStream()
            .flatMap(test -> test.path("promql_expr_test").valueStream())
            .filter(check -> !check.path("exp_samples").isEmpty())
            .map(JsonNode::toString)
            .map(text -> text.replace("\\\"", "\""))
            .flatMap(text -> FIRES.matcher(text).results().map(found -> found.group(1)))
            .collect(Collectors.toSet());

    assertThat(seen)
        .containsExactlyInAnyOrderElementsOf(Rule.alerts().stream().map(Rule::name).toList());
  }

  /** Else an alert misses the first burst of what it watches. */
  @Test
  void countersThatAlertsWatchExistFromTheStart() {
    TestNode node =
        new TestNode(
            TestSettings.with(Map.of()), Clock.systemUTC(), System::nanoTime, Runnable::run);
    String scraped = new String(node.metrics.scrape(ScrapeFormat.TEXT), StandardCharsets.UTF_8);

    assertThat(Expressions.ofAlerts().countersMissingIn(Exposition.text(scraped))).isEmpty();
  }

  @Test
  void scrapeConfigurationReadsTheseRulesUnderTheNameThatTheyLookFor() {
    JsonNode configuration = MonitoringFiles.yaml(MonitoringFiles.PROMETHEUS);
    String rules = configuration.at("/rule_files/0").asString();

    assertThat(MonitoringFiles.DIRECTORY.resolve(rules)).matches(Files::isRegularFile);
    assertThat(configuration.at("/scrape_configs/0/job_name").asString()).isEqualTo("nova-kms");
    assertThat(MonitoringFiles.text(MonitoringFiles.ALERTS)).contains("up{job=\"nova-kms\"}");
  }
}
