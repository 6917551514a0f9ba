package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the scripts for Payara add {@code nova-kms-payara.jar} to a server, and remove it. */
class PayaraExtensionScriptsTest {
  private static final String JAR = "nova-kms-payara.jar";

  @TempDir private Path directory;

  private Path scripts;

  @BeforeEach
  void installScriptsAndJava() throws IOException {
    scripts = Files.createDirectory(directory.resolve("the scripts"));
    for (String script :
        List.of(
            "start-micro.sh",
            "prepare-micro.sh",
            "micro-java.options",
            "restore.sh",
            "domain.sh")) {
      Files.copy(ServerConfig.ROOT.resolve("payara").resolve(script), scripts.resolve(script));
    }
    Files.createFile(scripts.resolve(JAR));
    Files.createFile(directory.resolve("micro.jar"));
    Tool.install(directory.resolve("jdk/bin/java"), "printf '%s\\n' \"$@\"");
  }

  @Test
  void unpreparedMicroGetsItAsAnAgent() throws Exception {
    assertThat(start()).contains("-javaagent:" + scripts.resolve(JAR) + "\n");
  }

  @Test
  void microStartsWithAWarningIfItIsMissing() throws Exception {
    Files.delete(scripts.resolve(JAR));

    assertThat(start()).contains(JAR + " is missing", "-jar\n").doesNotContain("-javaagent");
  }

  @Test
  void microStartsWithAWarningIfJavaWouldSplitItsPath() throws Exception {
    scripts = Files.move(scripts, directory.resolve("release=1"));

    assertThat(start()).contains("has = in its path", "-jar\n").doesNotContain("-javaagent");
  }

  @Test
  void preparedMicroIsUsedOnlyIfItHasItsOwnCopy() throws Exception {
    prepareWithoutACopy();

    assertThat(start()).contains("run prepare-micro.sh again", "-javaagent", "-jar\n");

    Files.createFile(directory.resolve("micro").resolve(JAR));
    assertThat(start()).contains("@micro/java.options").doesNotContain("-javaagent");
  }

  @ParameterizedTest
  @ValueSource(strings = {"micro.jar", "the scripts/" + JAR})
  void preparedMicroWithoutACopyIsUsedIfItCannotBeReplaced(String missing) throws Exception {
    prepareWithoutACopy();
    Files.delete(directory.resolve(missing));

    assertThat(start()).contains("@micro/java.options");
  }

  /** Java would skip an archive of another class path, and so not show that it is damaged. */
  @Test
  void archiveIsTriedWithTheClassPathOfTheStart() throws Exception {
    prepareWithoutACopy();
    Files.createFile(directory.resolve("micro").resolve(JAR));
    Tool.install(directory.resolve("jdk/bin/java"), "echo \"$*\" >> calls");

    start();

    assertThat(directory.resolve("calls"))
        .content()
        .contains("-cp micro/launch-micro.jar:micro/" + JAR + " -version");
  }

  @Test
  void scriptThatIsNotAFileDoesNotLookForIt() throws Exception {
    String script = Files.readString(scripts.resolve("start-micro.sh"));
    ProcessBuilder launcher =
        new ProcessBuilder("sh", "-c", script, "start-micro.sh", "-jar", "micro.jar");
    launcher.environment().putAll(Map.of("JAVA_HOME", "jdk", "JMX_PORT", "0"));

    assertThat(Tool.run(launcher.directory(directory.toFile())).printed())
        .contains("-jar\n")
        .doesNotContain(JAR);
  }

  @Test
  void preparationPutsACopyOnTheClassPath() throws Exception {
    prepare();

    assertThat(directory.resolve("micro").resolve(JAR)).exists();
    assertThat(directory.resolve("micro/java.options")).content().contains("/micro/" + JAR);
  }

  @Test
  void preparationWarnsIfItIsMissing() throws Exception {
    Files.delete(scripts.resolve(JAR));

    assertThat(prepare()).contains(JAR + " is missing");
  }

  @Test
  void moduleIsRemovedWithTheLastConfiguredDomain() throws Exception {
    Path payara = directory.resolve("payara");
    Tool.install(payara.resolve("bin/asadmin"), "printf '%s not running\\n' one two");
    Path module = Files.createDirectories(payara.resolve("glassfish/modules")).resolve(JAR);
    Files.createFile(module);
    for (String domain : List.of("one", "two")) {
      Path config = payara.resolve("glassfish/domains/" + domain + "/config");
      Path original = Files.createDirectories(config.resolve("nova-kms.original"));
      Files.createFile(config.resolve("domain.xml"));
      Files.createFile(original.resolve("domain.xml"));
      Files.createFile(original.resolve("logging.properties"));
    }

    run("restore.sh", "payara one");
    assertThat(module).exists();

    run("restore.sh", "payara two");
    assertThat(module).doesNotExist();
  }

  private void prepareWithoutACopy() throws Exception {
    for (String part : List.of("config", "docroot", "lib")) {
      Files.createDirectories(directory.resolve("micro").resolve(part));
    }
    Files.createFile(directory.resolve("micro/classes.jsa"));
    Files.writeString(
        directory.resolve("micro/jar.size"), Tool.run("sh", "-c", "wc -c < /dev/null").printed());
  }

  private String prepare() throws Exception {
    Tool.install(
        directory.resolve("jdk/bin/java"),
        "mkdir micro/config; touch micro/config/default-web.xml micro/config/payara-boot.properties");
    Tool.install(
        directory.resolve("jdk/bin/keytool"),
        "while [ \"$1\" != -destkeystore ]; do shift; done; : > \"$2\"");
    return run("prepare-micro.sh", "--unpack-only micro.jar");
  }

  private String start() throws Exception {
    return run("start-micro.sh", "-jar micro.jar");
  }

  private String run(String script, String arguments) throws Exception {
    Tool.Outcome outcome =
        Tool.run(
            "sh",
            "-c",
            "cd \"$1\" && JAVA_HOME=jdk JMX_PORT=0 sh \"$2\" " + arguments,
            "sh",
            directory.toString(),
            scripts.resolve(script).toString());
    assertThat(outcome.status()).as(outcome.printed()).isZero();
    return outcome.printed();
  }
}
