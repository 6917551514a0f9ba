package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.JavaArchive;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Also deploys small apps with and without the client, and compares their JSON. */
@Tag("ci")
class SampleOnWildFlyIT extends SampleContract {
  private static final String BY_JSON_B = "{\"name\":\"anna\"}";
  private static final String BY_JACKSON = "{\"name\":\"anna\",\"passwordHash\":\"hidden\"}";
  private static final String PREFERENCE =
      """
      <%1$s xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0"><context-param>
        <param-name>resteasy.preferJacksonOverJsonB</param-name><param-value>true</param-value>
      </context-param></%1$s>
      """;

  private int deployments;

  /** Is added to an app that has a Jackson annotation. */
  static class JacksonAnnotated {
    @JsonIgnore String ignored;
  }

  /** Is added to an app that uses Jackson without annotations. */
  static class JacksonCaller {
    final ObjectMapper mapper = new ObjectMapper();
  }

  @Override
  SampleApp launch() {
    return new SampleApp("wildfly", Path.of(System.getProperty("wildfly.home")));
  }

  @Test
  void appKeepsJsonB() throws IOException {
    assertAnswer(BY_JSON_B, war(), withJars(war(), ".*"));
  }

  @Test
  void appWithAJacksonAnnotationKeepsJackson() throws IOException {
    JavaArchive library = ShrinkWrap.create(JavaArchive.class).addClass(JacksonAnnotated.class);

    assertKeepsJackson(war -> war.addAsLibrary(library));
  }

  @Test
  @Tag("long")
  void appThatChoosesJacksonKeepsIt() throws IOException {
    assertKeepsJackson(war -> war.setWebXML(new StringAsset(PREFERENCE.formatted("web-app"))));
  }

  @Test
  @Tag("long")
  void appWhoseLibraryChoosesJacksonKeepsIt() throws IOException {
    JavaArchive library =
        ShrinkWrap.create(JavaArchive.class)
            .addAsManifestResource(
                new StringAsset(PREFERENCE.formatted("web-fragment")), "web-fragment.xml");

    assertKeepsJackson(war -> war.addAsLibrary(library));
  }

  @Test
  void appThatPackagesJacksonForItselfKeepsIt() throws IOException {
    assertKeepsJackson(war -> withJars(war.addClass(JacksonCaller.class), "jackson.*"));
  }

  @Test
  @Tag("long")
  void appThatCallsTheServersJacksonKeepsJsonB() throws IOException {
    assertAnswer(
        BY_JSON_B,
        war().addClass(JacksonCaller.class),
        withJars(war().addClass(JacksonCaller.class), "(?!jackson).*"));
  }

  private void assertKeepsJackson(UnaryOperator<WebArchive> change) throws IOException {
    assertAnswer(
        BY_JACKSON, change.apply(war()), withJars(change.apply(war()), "(jackson|nova).*"));
  }

  private void assertAnswer(String expected, WebArchive without, WebArchive with)
      throws IOException {
    String first = deploy(without);
    String second = deploy(with);

    assertThat(answer(first)).as("without the client").isEqualTo(expected);
    assertThat(answer(second)).as("with the client").isEqualTo(expected);
  }

  private String deploy(WebArchive war) throws IOException {
    String name = "json" + deployments++;
    war.as(ZipExporter.class).exportTo(app.file(name).toFile());
    Files.move(app.file(name), deployed(name + ".war"));
    return name;
  }

  private String answer(String name) {
    await()
        .atMost(SampleApp.DEADLINE)
        .failFast(
            "see " + app.file("server.log"), () -> Files.exists(deployed(name + ".war.failed")))
        .until(() -> Files.exists(deployed(name + ".war.deployed")));
    return app.get("/" + name + "/user").join().body();
  }

  private Path deployed(String file) {
    return app.file("server/deployments").resolve(file);
  }

  private static WebArchive war() {
    return ShrinkWrap.create(WebArchive.class).addClass(UserApp.class);
  }

  /** Adds the jars that Maven has put into the sample, if their names match. */
  private static WebArchive withJars(WebArchive war, String names) {
    File libraries = SampleApp.SOURCES.resolve("target/shop/WEB-INF/lib").toFile();
    return war.addAsLibraries(libraries.listFiles((directory, name) -> name.matches(names)));
  }
}
