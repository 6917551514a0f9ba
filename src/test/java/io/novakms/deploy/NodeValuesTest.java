package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.SavedText;
import io.novakms.testing.Unprivileged;
import io.novakms.tool.SettingsFile;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the {@code configure.sh} of both servers reads a node's directory. */
class NodeValuesTest {
  private static final String PASSWORD = "javax.net.ssl.keyStorePassword";
  private static final int NAMES = 40;

  private Path node;

  @BeforeEach
  void createNode(@TempDir Path directory) throws Exception {
    node = Files.createDirectory(directory.resolve("R&D's node | 1"));
    Files.writeString(node.resolve("node.env"), "HTTPS_PORT=9441\nHEALTH_PORT=8082\n");
    Files.writeString(
        node.resolve("tls.properties"), "javax.net.ssl.keyStore=tls.p12\n" + PASSWORD + "=a\n");
  }

  @Test
  void generatedSettingsAreReadAsTheNodeReadsThem() throws Exception {
    Random random = new Random(1);
    List<String> starts = List.of("", "", "", " ", "export ", "export\t ", "#", "; ", "\u00a0");
    List<String> signs = List.of("=", "=", "=", " = ", "\u200b=\u00a0", ":");
    List<String> parts =
        List.of(
            "a", "80", "\"", "'", " ", "\t", "#", "=", "\\", "$x", "\u201c", "\u201d", "\u00e4");
    List<String> ends = List.of("\n", "\r\n", "\r");
    for (int round = 0; round < 5; round++) {
      StringBuilder text = new StringBuilder();
      for (int line = 0; line < 2 * NAMES; line++) {
        String quote = any(List.of("", "", "\"", "'"), random);
        text.append(any(starts, random)).append("N_" + random.nextInt(NAMES));
        text.append(any(signs, random)).append(quote);
        IntStream.range(0, random.nextInt(5)).forEach(i -> text.append(any(parts, random)));
        text.append(quote)
            .append(any(List.of("", "", " # note"), random))
            .append(any(ends, random));
      }
      assertReadAlike(text.toString().getBytes(StandardCharsets.UTF_8));
    }
  }

  @ParameterizedTest
  @EnumSource(SavedText.Encoding.class)
  void savedSettingsAreReadAsTheNodeReadsThem(SavedText.Encoding encoding) throws Exception {
    String text = "N_0=9441\nN_1='a b'\nN_2=\u201c1g\u201d\nN_3=last\n";
    EnumSet<SavedText.Change> changes =
        EnumSet.of(SavedText.Change.LINES_OF_WINDOWS, SavedText.Change.LAST_LINE_WITHOUT_END);

    assertReadAlike(SavedText.of(text, changes, encoding));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"=a#b\r\n", " = a\\\\b\\=c $(x) \n", ":\"a\"", "=old\n" + PASSWORD + "=new"})
  void passwordIsReadAsJavaReadsItWhenConfiguringAndWhenWildFlyStarts(String rest)
      throws Exception {
    Files.writeString(node.resolve("tls.properties"), PASSWORD + rest);
    Properties expected = new Properties();
    expected.load(new StringReader(PASSWORD + rest));
    String start =
        """
        fill_in NODE_DIR
        eval "$(filled standalone.conf | sed -n '/node: begin/,/node: end/p')"
        printenv KMS_NODE_DIR TLS_KEYSTORE_PASSWORD
        """;

    assertThat(run("value TLS_KEYSTORE_PASSWORD").printed()).isEqualTo(expected.get(PASSWORD));
    assertThat(run(start).printed()).isEqualTo(node + "\n" + expected.get(PASSWORD) + "\n");
  }

  @Test
  void pathsStartFromTheDirectoryAndTheManagementPortFollowsTheHealthPort() throws Exception {
    assertThat(run("value TLS_KEYSTORE").printed()).isEqualTo(node + "/tls.p12");
    assertThat(run("value MANAGEMENT_PORT").printed()).isEqualTo("9991");
  }

  @ParameterizedTest
  @ValueSource(strings = {"MANAGEMENT_PORT=70000", "MANAGEMENT_PORT=x", "HEALTH_PORT=65000"})
  void impossiblePortIsRefused(String setting) throws Exception {
    Files.writeString(node.resolve("node.env"), setting);

    assertRefused("set MANAGEMENT_PORT to a port number", "fill_in MANAGEMENT_PORT");
  }

  @Test
  void utf16WithoutAMarkIsRefusedAsTheNodeRefusesIt() throws Exception {
    Files.writeString(node.resolve("node.env"), "HTTPS_PORT=9441\n", StandardCharsets.UTF_16LE);

    assertRefused("has a NUL character; save it as UTF-8", "true");
  }

  @Test
  void pathThatAShellWouldExpandIsRefused() throws Exception {
    node = Files.move(node, node.resolveSibling("$HOME"));

    assertRefused("can't use the path", "fill_in NODE_DIR");
  }

  @Test
  void otherPlaceThanANodesDirectoryIsRefusedWithTheCause() throws Exception {
    Path directory = node;
    node = directory.resolve("node.env");
    assertRefused("name the node's directory", "");
    node = directory.getParent();
    assertRefused("has no node.env", "");
    node = directory.resolve("missing");
    assertRefused("nova-kms init creates", "");
  }

  @Test
  void missingSettingIsNamed() throws Exception {
    Files.writeString(node.resolve("node.env"), "HEALTH_PORT=8082\n");

    assertRefused("does not set HTTPS_PORT", "fill_in HTTPS_PORT");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "node.env", "tls.properties"})
  void userWhoCannotReadTheDirectoryIsToldWhoCan(String name) throws Exception {
    Files.setPosixFilePermissions(node.resolve(name), Set.of());

    assertRefused("can't read " + node.resolve(name) + "; run this as the node's user", "");
  }

  private void assertReadAlike(byte[] file) throws Exception {
    Map<String, String> expected = SettingsFile.read(Files.write(node.resolve("node.env"), file));

    String read = "for n in $(seq 0 %d); do node_setting N_$n; echo; done".formatted(NAMES - 1);
    assertThat(run(read).printed().lines())
        .containsExactlyElementsOf(
            IntStream.range(0, NAMES).mapToObj(n -> expected.getOrDefault("N_" + n, "")).toList());
  }

  private void assertRefused(String cause, String commands) throws Exception {
    Tool.Outcome outcome = run(commands);
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains(cause);
  }

  private Tool.Outcome run(String commands) throws Exception {
    String open = "here=server-config/wildfly; . $here/server.sh; . $here/../payara/values.sh";
    String script = open + "; open_values \"$1\"\n" + commands;
    return Tool.run(
        Unprivileged.line(List.of("sh", "-ec", script, "configure.sh", node.toString())));
  }

  private static String any(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
