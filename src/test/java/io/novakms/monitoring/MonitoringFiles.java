package io.novakms.monitoring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Where the files are that operators take for their Prometheus and Grafana. */
final class MonitoringFiles {
  static final Path DIRECTORY = Path.of("server-config", "monitoring");
  static final Path ALERTS = DIRECTORY.resolve("alerts.yml");
  static final Path ALERT_TESTS = DIRECTORY.resolve("alerts.test.yml");
  static final Path PROMETHEUS = DIRECTORY.resolve("prometheus.yml");
  static final Path DASHBOARD = DIRECTORY.resolve(Path.of("grafana", "nova-kms.json"));
  static final Path DOCUMENT = Path.of("docs", "reference", "metrics.md");
  static final Path METRICS = Path.of("src", "test", "resources", "monitoring", "metrics.txt");

  private MonitoringFiles() {}

  static JsonNode yaml(Path file) {
    return read(new YAMLMapper(), file);
  }

  static JsonNode json(Path file) {
    return read(new ObjectMapper(), file);
  }

  private static JsonNode read(ObjectMapper mapper, Path file) {
    return mapper.readTree(file.toFile());
  }

  static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
