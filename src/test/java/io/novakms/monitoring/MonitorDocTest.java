package io.novakms.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Holds {@code docs/reference/metrics.md} against the metrics of a node. */
class MonitorDocTest {
  private static final Pattern METRIC = Pattern.compile("`(nova_kms_[a-z0-9_]+)`");

  @Test
  void everyMetricThatIsNamedExists() {
    List<String> names = MetricsTable.expected().lines().map(line -> line.split(" ")[0]).toList();
    String page = MonitoringFiles.text(MonitoringFiles.DOCUMENT);

    assertThat(METRIC.matcher(page).results().map(found -> found.group(1)))
        .isNotEmpty()
        .isSubsetOf(names);
  }
}
