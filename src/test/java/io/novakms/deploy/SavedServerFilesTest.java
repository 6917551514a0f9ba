package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The files beside {@code configure.sh} that operators change, as editors save them again: a server
 * gets the same commands, settings of its log, and options of Java. Its tool only keeps the
 * commands that it is given.
 */
class SavedServerFilesTest {
  private static final Set<String> OF_OPERATORS =
      Set.of("server.asadmin", "logging.properties", "server.cli", "standalone.conf");

  @TempDir private Path directory;

  @Tag("ci")
  @ParameterizedTest
  @CsvSource({"payara, 1", "payara, 2", "payara, 3", "wildfly, 1", "wildfly, 2", "wildfly, 3"})
  void serverIsSetUpAlikeHoweverTheFilesWereSaved(String server, long seed) throws Exception {
    Random random = new Random(seed);
    Set<SavedText.Change> changes = EnumSet.allOf(SavedText.Change.class);
    changes.removeIf(
        change -> change == SavedText.Change.QUOTED_MAIL || seed > 1 && random.nextBoolean());
    SavedText.Encoding[] encodings = SavedText.Encoding.values();

    List<String> meant = configured(server, Set.of(), SavedText.Encoding.UTF_8);

    assertThat(meant).hasSizeGreaterThan(20);
    assertThat(configured(server, changes, encodings[(int) seed % encodings.length]))
        .isEqualTo(meant);
  }

  /** What the server has of it, without blank lines and what is around each line. */
  private List<String> configured(
      String server, Set<SavedText.Change> changes, SavedText.Encoding encoding) throws Exception {
    Path home = Files.createTempDirectory(directory, server);
    Path scripts = Files.createDirectory(home.resolve("scripts"));
    for (Path file : ServerConfig.files(server, ".*\\.(sh|asadmin|properties|cli|conf)")) {
      String name = file.getFileName().toString();
      Files.write(
          scripts.resolve(name),
          OF_OPERATORS.contains(name)
              ? SavedText.of(Files.readString(file), changes, encoding)
              : Files.readAllBytes(file));
    }
    List<Path> written = install(home, server);
    Path keyStore = Files.createFile(home.resolve("tls.p12"));
    String settings = ServerConfig.serverEnv(keyStore, "changeit", home.resolve("audit.log"));
    Path environment = Files.writeString(home.resolve("server.env"), settings);

    Tool.output(
        "env",
        "JAVA_HOME=" + home.resolve("none"),
        "sh",
        scripts.resolve("configure.sh").toString(),
        home.toString(),
        environment.toString());

    List<String> lines = new ArrayList<>();
    for (Path file : written) {
      Files.readString(file)
          .replace(home.toString(), "HOME")
          .lines()
          .map(String::strip)
          .filter(line -> !line.isEmpty())
          .forEach(lines::add);
    }
    return lines;
  }

  private static List<Path> install(Path home, String server) throws IOException {
    boolean isPayara = server.equals("payara");
    Path commands = home.resolve("commands.kept");
    Path tool = home.resolve(isPayara ? "bin/asadmin" : "bin/jboss-cli.sh");
    Path configuration =
        home.resolve(isPayara ? "glassfish/domains/domain1/config" : "standalone/configuration");
    Files.createDirectories(configuration);
    Tool.install(
        tool,
        """
        [ "$1" != list-domains ] || echo 'domain1 not running'
        for argument; do
          case $argument in
            --file=*) cat "${argument#--file=}" > '%1$s' ;;
            */commands) cat "$argument" > '%1$s' ;;
          esac
        done
        """
            .formatted(commands));
    Path log = Files.writeString(configuration.resolve("logging.properties"), "# as it comes\n");
    Files.writeString(configuration.resolve(isPayara ? "domain.xml" : "standalone.xml"), "<a/>\n");
    Path java = Files.writeString(home.resolve("bin/standalone.conf"), "# as it comes\n");
    return List.of(commands, isPayara ? log : java);
  }
}
