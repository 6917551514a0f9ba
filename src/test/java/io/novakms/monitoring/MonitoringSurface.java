package io.novakms.monitoring;

import io.novakms.metrics.ScrapeFormat;
import io.novakms.testing.Exposition;
import io.novakms.testing.Exposition.Sample;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** What dashboards, alerts and those who are woken by them rely on. */
public final class MonitoringSurface {
  /** Their values differ with each node and each build. */
  private static final Set<String> OF_THE_NODE =
      Set.of("le", "peer", "provider", "version", "java", "secp256k1");

  private MonitoringSurface() {}

  /**
   * Each metric of the document, which a test on a real node holds to what is shown, with its type
   * and labels; and each series that a node shows from its start.
   */
  public static Stream<String> metrics() {
    TestNode node =
        new TestNode(
            TestSettings.with(Map.of()), Clock.systemUTC(), System::nanoTime, Runnable::run);
    String scraped = new String(node.metrics.scrape(ScrapeFormat.TEXT), StandardCharsets.UTF_8);
    return Stream.concat(
        MetricsTable.expected().lines(),
        Exposition.text(scraped).samples().stream().map(MonitoringSurface::series));
  }

  private static String series(Sample sample) {
    Map<String, String> labels = new TreeMap<>(sample.labels());
    labels.replaceAll((name, value) -> OF_THE_NODE.contains(name) ? "*" : value);
    return "from the start: " + sample.family().name() + labels;
  }

  /** Each alert with its severity, and each series that a rule records. */
  public static Stream<String> alerts() {
    return Rule.all().stream().map(rule -> rule.name() + severity(rule.json()));
  }

  private static String severity(JsonNode rule) {
    JsonNode severity = rule.at("/labels/severity");
    return severity.isMissingNode() ? "" : " " + severity.stringValue();
  }
}
