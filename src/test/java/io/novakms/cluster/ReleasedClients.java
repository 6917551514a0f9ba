package io.novakms.cluster;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.novakms.devnet.Directories;
import io.novakms.testing.Jvm;
import io.novakms.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the three clients of a commit as their READMEs say, each with its own libraries. */
final class ReleasedClients {
  private static final Duration STEP = Duration.ofMinutes(15);

  private ReleasedClients() {}

  /**
   * Returns the command of each client's conformance adapter, by a name for messages.
   *
   * @param commit in the history of this clone, or {@code HEAD}
   * @param parent gets a directory for the builds
   */
  static Map<String, List<String>> adapters(String commit, Path parent)
      throws IOException, InterruptedException {
    String python = System.getProperty("kms.python", "");
    assumeFalse(python.isEmpty(), "the released clients were NOT tested: see -Dkms.python");
    Path directory = Directories.make(parent.resolve(commit));
    Path archive = directory.resolve("clients.tar");
    run(Path.of(""), "git", "archive", "--output=" + archive, commit, "clients");
    run(directory, "tar", "-xf", archive.toString());
    Path clients = directory.resolve("clients");
    return new TreeMap<>(
        Map.of(
            "java-" + commit, java(clients.resolve("java")),
            "python-" + commit, python(clients.resolve("python"), python),
            "typescript-" + commit, typescript(clients.resolve("typescript"))));
  }

  private static List<String> java(Path client) throws IOException, InterruptedException {
    run(client, "mvn", "-B", "-q", "package", "-Dmaven.test.skip=true");
    String jars = client.resolve("target/*") + ":" + client.resolve("target/lib/*");
    return Jvm.line(List.of("-cp", jars, client.resolve("Conformance.java").toString()));
  }

  private static List<String> python(Path client, String python)
      throws IOException, InterruptedException {
    run(client, python, "-m", "venv", "venv");
    String own = client.resolve("venv/bin/python").toString();
    run(client, own, "-m", "pip", "--quiet", "install", "--no-compile", ".[registry]");
    return List.of(own, client.resolve("conformance.py").toString());
  }

  private static List<String> typescript(Path client) throws IOException, InterruptedException {
    run(client, "npm", "ci", "--silent", "--no-audit", "--no-fund");
    run(client, "npm", "run", "--silent", "build");
    return List.of("node", client.resolve("conformance.mjs").toString());
  }

  private static void run(Path directory, String... line) throws IOException, InterruptedException {
    new Program(List.of(line), directory, Map.of()).run(STEP);
  }
}
