package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the {@code nova-kms} command of the previous release and of this one, as one app. */
final class ReleasedCommands {
  private final List<Release> releases = List.of(Release.previous(), Release.present());
  private final ProcessBuilder shell = new ProcessBuilder();
  private final Path output;
  private final Path errors;
  private final Set<String> keys = new HashSet<>();
  private int rounds;

  /** Keeps the app's keys and the commands' files in {@code directory}. */
  ReleasedCommands(OperatedCluster cluster, Path directory) throws IOException {
    output = directory.resolve("command.out");
    errors = directory.resolve("command.err");
    shell.directory(directory.toFile());
    shell.redirectOutput(output.toFile()).redirectError(errors.toFile());
    Map<String, String> environment = shell.environment();
    environment.putAll(cluster.clientSettings(directory));
    environment.put("NOVA_KMS_APP_KEYS", directory.toString());
    environment.put("NOVA_KMS_SETTINGS", cluster.settingsFile().toString());
    environment.put("XDG_CACHE_HOME", directory.toString());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
  }

  /**
   * Checks that each release's command sees a healthy cluster, derives the key of all earlier
   * rounds, and decrypts a value that the other one has stored.
   */
  void assertRoundSucceeds() {
    for (Release release : releases) {
      Release other = releases.get(1 - releases.indexOf(release));
      String key = "command/" + rounds++;
      run(release, "nova-kms cluster status --wait");
      run(other, "printf %1$s | nova-kms encrypt | nova-kms kv put %1$s".formatted(key));

      assertThat(run(release, "nova-kms kv get " + key + " | nova-kms decrypt")).isEqualTo(key);
      keys.add(run(release, "nova-kms derive wallet"));
    }
    assertThat(keys).as("the derived keys").hasSize(1);
  }

  /** Returns the standard output of a shell's {@code line}, which must succeed. */
  String run(Release release, String line) {
    String script = line.replace("nova-kms", "'" + release.command() + "'");
    try {
      Process process = shell.command("bash", "-o", "pipefail", "-c", script).start();
      try {
        assertThat(process.onExit()).as(script).succeedsWithin(Clusters.DEADLINE);
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
      assertThat(process.exitValue()).as("%s: %s", script, Files.readString(errors)).isZero();
      return Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
