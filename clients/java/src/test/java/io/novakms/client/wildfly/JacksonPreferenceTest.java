package io.novakms.client.wildfly;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.client.Value;
import jakarta.servlet.ServletContext;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.DatabindException;

/** The server's own settings. The main project's SampleOnWildFlyIT covers those of a WAR. */
class JacksonPreferenceTest {
  private static final String SETTING = "<subsystem resteasy-prefer-jackson-over-jsonb=\"true\"/>";

  private final Properties system = new Properties();

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "standalone.xml, '', UTF-8, true",
    "standalone.xml, '', UTF-16, true",
    "full.xml, -c full.xml, UTF-8, true",
    "my full.xml, --server-config=my full.xml -Dother=a.xml, UTF-8, true",
    "standalone.xml, -c=full.xml, UTF-8, false",
    "full.xml, '', UTF-8, false"
  })
  void onlyTheActiveFileChoosesJackson(
      String file, String options, Charset encoding, boolean isChosen) throws IOException {
    Files.writeString(directory.resolve(file), SETTING, encoding);
    system.setProperty("sun.java.command", "jboss-modules.jar org.jboss.as.standalone " + options);

    assertThat(reason().isPresent()).isEqualTo(isChosen);
  }

  @Test
  void commentChoosesNothing() throws IOException {
    Files.writeString(directory.resolve("standalone.xml"), "<!--\r\n" + SETTING + "\r\n-->");

    assertThat(reason()).isEmpty();
  }

  @Test
  void systemPropertyChoosesJackson() throws IOException {
    system.setProperty(JacksonPreference.PARAMETER, "true");

    assertThat(reason()).contains("resteasy.preferJacksonOverJsonB is set");
  }

  private Optional<String> reason() throws IOException {
    ClassLoader loader = getClass().getClassLoader();
    Object emptyWar =
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {ServletContext.class},
            (proxy, method, arguments) ->
                method.getName().equals("getClassLoader") ? loader : null);
    system.setProperty("jboss.server.config.dir", directory.toString());
    return new JacksonPreference((ServletContext) emptyWar, system)
        .reason(
            List.of(
                Value.class.getName(),
                DatabindException.class.getName(),
                "com.fasterxml.jackson.databind.JsonMappingException"));
  }
}
