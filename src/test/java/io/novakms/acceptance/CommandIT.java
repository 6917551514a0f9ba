package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.Directories;
import io.novakms.testing.BuiltWar;
import io.novakms.testing.ClientJars;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The packaged {@code nova-kms} command, installed outside the checkout. */
class CommandIT {
  private static final String COMMAND_PROPERTY = "nova-kms.command";

  @TempDir private static Path machine;
  private static Path command;

  @TempDir private Path project;

  /** Installs it in a directory whose name has a space, with a link to it elsewhere. */
  @BeforeAll
  static void install() throws IOException {
    Path home = Directories.make(machine.resolve("Nova KMS"));
    for (String part : List.of("bin", "lib")) {
      Directories.copy(BuiltWar.path().resolveSibling(part), home.resolve(part));
    }
    command = Files.createSymbolicLink(machine.resolve("kms"), Path.of("Nova KMS/bin/nova-kms"));
  }

  @Test
  void warContainsNothingOfTheCommand() {
    assertThat(BuiltWar.entries("WEB-INF/classes/.+\\.class"))
        .isNotEmpty()
        .map(entry -> entry.replaceAll("WEB-INF/classes/([^$.]+).*", "src/main/java/$1.java"))
        .filteredOn(source -> !Files.exists(Path.of(source)))
        .isEmpty();
    assertThat(BuiltWar.entries(".*/io/novakms/(cli|dev|caller|registrar|custodian|tool)/.*"))
        .isEmpty();
    assertThat(BuiltWar.entries("WEB-INF/lib/(picocli|tomcat|jersey|smallrye|bcpkix).*")).isEmpty();
  }

  @Test
  void printsNothingButItsResult() {
    Command init =
        new Command(
            List.of(command.toString(), "init-app", "app", "--json"),
            project,
            Map.of("JAVA_HOME", Jdks.ofThisTest().toString()));

    assertThat(init.run(Duration.ofMinutes(2))).matches("\\{\"wallet\":.*}\\s*");
  }

  @Test
  @Tag("ci")
  void pytestExampleStoresAValueAndSignsAMessage() throws IOException {
    DevExamples.assertPytestPasses(command.toString(), project);
  }

  @Test
  @Tag("ci")
  void junitExamplePassesWithThePackagedClient() throws Exception {
    List<URL> urls = new ArrayList<>(List.of(project.toUri().toURL()));
    StringBuilder classPath = new StringBuilder(System.getProperty("java.class.path"));
    for (Path jar : ClientJars.all()) {
      urls.add(jar.toUri().toURL());
      classPath.append(File.pathSeparator).append(jar);
    }
    String[] options = {
      "-proc:none",
      "-d",
      project.toString(),
      "-cp",
      classPath.toString(),
      "docs/examples/KmsExampleTest.java"
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options)).isZero();

    System.setProperty(COMMAND_PROPERTY, command.toString());
    try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new))) {
      TestExecutionSummary summary = run(loader.loadClass("KmsExampleTest"));

      assertThat(summary.getFailures()).map(failure -> failure.getException()).isEmpty();
      assertThat(summary.getTestsSucceededCount()).isEqualTo(2);
    } finally {
      System.clearProperty(COMMAND_PROPERTY);
    }
  }

  private static TestExecutionSummary run(Class<?> test) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create(
            LauncherConfig.builder()
                .enableLauncherSessionListenerAutoRegistration(false)
                .enableTestExecutionListenerAutoRegistration(false)
                .build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(test))
                .build(),
            listener);
    return listener.getSummary();
  }
}
