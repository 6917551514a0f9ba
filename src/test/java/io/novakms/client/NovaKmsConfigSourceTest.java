package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Unavailable;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Values of a cluster as configuration, and what becomes of it where there is no cluster. */
class NovaKmsConfigSourceTest {
  private static final String NAME = "nova-kms/db.password";

  private final InstanceKeys keys = TestKeys.random();
  private final FakeNode node = new FakeNode(keys.teePubkey());
  private final NovaKmsConfigSource source =
      new NovaKmsConfigSource(() -> Optional.of(NovaKms.nodes(Nodes.listed(node.node()), keys)));

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void valueIsReadOnceAndStaysWhileTheClusterIsAway() {
    value("hunter2");
    assertThat(source.getValue(NAME)).isEqualTo("hunter2");
    int requests = node.requests.size();
    node.close();

    assertThat(source.getValue(NAME)).isEqualTo("hunter2");
    assertThat(node.requests).hasSize(requests).contains("GET /kms/data?key=db.password");
  }

  @Test
  void otherNamesNeverReachTheCluster() {
    assertThat(source.getValue("db.password")).isNull();
    assertThat(source.getValue("nova-kms/")).isNull();
    assertThat(source.getPropertyNames()).isEmpty();
    assertThat(source.getProperties()).isEmpty();
    assertThat(node.requests).isEmpty();
  }

  @Test
  void clusterThatIsAwayIsNoMissingValue() {
    node.close();
    SmallRyeConfig config = besideOther(100, "from a file");

    assertThatThrownBy(() -> config.getOptionalValue(NAME, String.class))
        .isInstanceOf(Unavailable.class);
    // The next one does not wait again.
    long start = System.nanoTime();
    assertThatThrownBy(() -> source.getValue(NAME + 2)).isInstanceOf(Unavailable.class);
    assertThat(System.nanoTime() - start).isLessThan(4_000_000_000L);
  }

  @Test
  void missingValueLeavesTheOthersTheirSay() {
    node.errorStatus = 404;
    node.errorCode = "not_found";
    SmallRyeConfig config = besideOther(100, "from a file");

    assertThat(config.getValue(NAME, String.class)).isEqualTo("from a file");
  }

  @Test
  void environmentVariableStandsAboveIt() {
    value("of the cluster");
    SmallRyeConfig config = besideOther(300, "of the environment");

    assertThat(config.getValue(NAME, String.class)).isEqualTo("of the environment");
  }

  @Test
  void isOffWhereNothingIsConfigured() {
    assertThat(new NovaKmsConfigSource().getValue(NAME)).isNull();
  }

  @Test
  void serverFindsIt() throws Exception {
    Path resources = Path.of("clients/java/src/main/resources/META-INF");
    assertThat(Files.readString(resources.resolve("services/" + ConfigSource.class.getName())))
        .isEqualToIgnoringNewLines(NovaKmsConfigSource.class.getName());
    assertThat(resources.resolve("beans.xml")).exists();
  }

  private void value(String text) {
    String base64 = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    node.answer =
        none ->
            Json.object().put("key", "db.password").put("value", base64).put("updated_at_ms", 5);
  }

  /** The source, and another one of {@code ordinal} that has {@code value}. */
  private SmallRyeConfig besideOther(int ordinal, String value) {
    ConfigSource other = new PropertiesConfigSource(Map.of(NAME, value), "other", ordinal);
    return new SmallRyeConfigBuilder().withSources(source, other).build();
  }
}
