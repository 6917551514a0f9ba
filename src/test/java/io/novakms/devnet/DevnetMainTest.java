package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevnetMainTest {
  @TempDir private Path directory;

  @Test
  void missingWarIsSaidWithWhatMakesIt() {
    Path missing = directory.resolve("missing.war");
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    DevnetMain main =
        new DevnetMain(
            new DevnetMain.Settings(
                new Devnet.Options(directory.resolve("devnet"), missing, Map.of(), false),
                1,
                DevnetMain.Settings.Play.DAILY,
                true,
                Duration.ofSeconds(1),
                ServerKind.PAYARA_MICRO),
            new PrintStream(output, true, StandardCharsets.UTF_8));

    assertThat(main.run()).isEqualTo(1);
    assertThat(output.toString(StandardCharsets.UTF_8))
        .contains(missing.toString())
        .contains("mvn package")
        .doesNotContain("Exception");
  }

  @Test
  void optionThatIsNoNumberIsNamed() {
    Properties properties = new Properties();
    properties.setProperty("devnet.nodes", "many");

    assertThatThrownBy(() -> DevnetMain.Settings.of(properties))
        .isInstanceOf(DevnetException.class)
        .hasMessageContaining("devnet.nodes")
        .hasMessageContaining("'many'");
  }

  @Test
  void rotationSceneNeedsANodeToRemove() {
    Properties properties = new Properties();
    properties.setProperty("devnet.scene", " Rotation");
    assertThat(DevnetMain.Settings.of(properties).scene())
        .isEqualTo(DevnetMain.Settings.Play.ROTATION);

    properties.setProperty("devnet.nodes", "1");

    assertThatThrownBy(() -> DevnetMain.Settings.of(properties))
        .hasMessageContaining("devnet.nodes must be at least 2");
  }

  @Test
  void unknownServerIsRefusedWithTheNamesOfTheKnownOnes() {
    Properties properties = new Properties();
    properties.setProperty("devnet.server", "tomcat");

    assertThatThrownBy(() -> DevnetMain.Settings.of(properties))
        .hasMessage("devnet.server is wildfly, payara-server or payara-micro, not 'tomcat'");
  }

  @Test
  void fullServerIsRefusedInAnEnclave() {
    Properties properties = new Properties();
    properties.setProperty("devnet.server", "wildfly");
    assertThat(DevnetMain.Settings.of(properties).server()).isEqualTo(ServerKind.WILDFLY);

    properties.setProperty("devnet.enclave", "true");

    assertThatThrownBy(() -> DevnetMain.Settings.of(properties))
        .hasMessageContaining("devnet.server can't be combined with devnet.enclave");
  }

  @Test
  void optionsAreTakenAsPeopleTypeThem() {
    Properties properties = new Properties();
    properties.setProperty("devnet.nodes", " 5");
    properties.setProperty("devnet.exit", "yes");
    properties.setProperty("devnet.scene", "Disaster");

    DevnetMain.Settings settings = DevnetMain.Settings.of(properties);

    assertThat(settings.nodes()).isEqualTo(5);
    assertThat(settings.exit()).isTrue();
    assertThat(settings.scene()).isEqualTo(DevnetMain.Settings.Play.DISASTER);
    properties.setProperty("devnet.exit", "soon");
    assertThatThrownBy(() -> DevnetMain.Settings.of(properties))
        .hasMessage("devnet.exit is true or false, not 'soon'");
  }
}
