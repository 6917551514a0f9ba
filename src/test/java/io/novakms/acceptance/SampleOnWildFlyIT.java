package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.ArchiveAsset;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.EnterpriseArchive;
import org.jboss.shrinkwrap.api.spec.JavaArchive;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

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

  /** Is added to an app without its superclass, as a library's optional adapter is. */
  static class OptionalAdapter extends JacksonCaller {
    @JsonIgnore String ignored;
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
    assertKeepsJackson(war -> war.addAsLibrary(model()));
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
  void appThatCallsAJacksonThatItDoesNotPackageKeepsJsonB() throws IOException {
    assertAnswer(
        BY_JSON_B,
        war().addClass(JacksonCaller.class),
        withJars(war().addClass(JacksonCaller.class), "(?!jackson).*"));
  }

  @Test
  void annotationInTheLibrariesOfAnEarLeavesJsonB() throws IOException {
    assertEarAnswer(BY_JSON_B, "Class-Path: lib/model.jar", Map.of("lib/model.jar", model()));
  }

  @Test
  @Tag("long")
  void annotationOnTheClassPathOfAWarKeepsJackson() throws IOException {
    assertEarAnswer(BY_JACKSON, "Class-Path: model.jar", Map.of("model.jar", model()));
  }

  @Test
  @Tag("long")
  void annotationOnTheClassPathOfAnotherJarLeavesJsonB() throws IOException {
    JavaArchive api =
        ShrinkWrap.create(JavaArchive.class).setManifest(manifest("Class-Path: model.jar"));

    assertEarAnswer(BY_JSON_B, "Class-Path: api.jar", Map.of("api.jar", api, "model.jar", model()));
  }

  @Test
  @Tag("long")
  void annotationInAnEjbModuleLeavesJsonB() throws IOException {
    JavaArchive beans = model().addClass(EmptyBean.class);

    assertEarAnswer(BY_JSON_B, "Class-Path: beans.jar", Map.of("beans.jar", beans));
  }

  @Test
  void annotationInAnImportedModuleKeepsJackson() throws IOException {
    String structure =
        """
        <jboss-deployment-structure>
          <deployment>
            <dependencies><module name="deployment.model-of-%1$s" annotations="true"/></dependencies>
          </deployment>
          <module name="deployment.model-of-%1$s">
            <resources><resource-root path="model.jar"/></resources>
          </module>
        </jboss-deployment-structure>
        """;

    assertKeepsJackson(
        war ->
            war.add(new ArchiveAsset(model(), ZipExporter.class), "model.jar")
                .addAsWebInfResource(
                    new StringAsset(structure.formatted(war.getName())),
                    "jboss-deployment-structure.xml"));
  }

  @Test
  @Tag("long")
  void clientInTheLibrariesOfAnEarLeavesJackson() throws IOException {
    EnterpriseArchive ear =
        ShrinkWrap.create(EnterpriseArchive.class)
            .addAsLibraries(jars(".*"))
            .add(
                new ArchiveAsset(war().addClass(JacksonAnnotated.class), ZipExporter.class),
                "shared.war");

    assertThat(answer(deploy(ear, "shared.ear"))).isEqualTo(BY_JACKSON);
  }

  @Test
  void appDeploysAlthoughAnAnnotatedClassLacksItsSuperclass() throws IOException {
    JavaArchive library = ShrinkWrap.create(JavaArchive.class).addClass(OptionalAdapter.class);

    assertKeepsJackson(war -> war.addAsLibrary(library));
  }

  @Test
  void undeployedSampleLeavesNoThreadOfItsClients() throws IOException {
    assertThat(app.get("/shop/customers").join().statusCode()).isEqualTo(200);
    Set<String> before = app.httpClientThreads();
    Files.move(Files.copy(SampleApp.WAR, app.file("copy")), deployed("copy.war"));
    awaitDeployed("copy.war");
    assertThat(app.get("/copy/customers").join().statusCode()).isEqualTo(200);
    assertThat(app.httpClientThreads()).hasSizeGreaterThan(before.size());

    Files.delete(deployed("copy.war.deployed"));

    await()
        .atMost(SampleApp.DEADLINE)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> assertThat(app.httpClientThreads()).isSubsetOf(before));
  }

  /** Deploys an EAR with these jars, and a WAR whose manifest has {@code entry}. */
  private void assertEarAnswer(String expected, String entry, Map<String, JavaArchive> jars)
      throws IOException {
    for (WebArchive war : List.of(war(), withJars(war(), "(jackson|nova).*"))) {
      String name = "json" + deployments++;
      war.setManifest(manifest(entry));
      EnterpriseArchive ear =
          ShrinkWrap.create(EnterpriseArchive.class)
              .add(new ArchiveAsset(war, ZipExporter.class), name + ".war");
      jars.forEach((path, jar) -> ear.add(new ArchiveAsset(jar, ZipExporter.class), path));

      assertThat(answer(deploy(ear, name + ".ear"))).as(name).isEqualTo(expected);
    }
  }

  private static JavaArchive model() {
    return ShrinkWrap.create(JavaArchive.class).addClass(JacksonAnnotated.class);
  }

  private static StringAsset manifest(String entry) {
    return new StringAsset("Manifest-Version: 1.0\n" + entry + "\n");
  }

  private void assertKeepsJackson(UnaryOperator<WebArchive> change) throws IOException {
    assertAnswer(
        BY_JACKSON, change.apply(war()), withJars(change.apply(war()), "(jackson|nova).*"));
  }

  private void assertAnswer(String expected, WebArchive without, WebArchive with)
      throws IOException {
    String first = deploy(without, "json" + deployments++ + ".war");
    String second = deploy(with, "json" + deployments++ + ".war");

    assertThat(answer(first)).as("without the client").isEqualTo(expected);
    assertThat(answer(second)).as("with the client").isEqualTo(expected);
  }

  private String deploy(Archive<?> archive, String name) throws IOException {
    archive.as(ZipExporter.class).exportTo(app.file(name).toFile());
    Files.move(app.file(name), deployed(name));
    return name;
  }

  private String answer(String name) {
    awaitDeployed(name);
    return app.get("/" + name.split("\\.")[0] + "/user").join().body();
  }

  private void awaitDeployed(String name) {
    await()
        .atMost(SampleApp.DEADLINE)
        .failFast("see " + app.file("server.log"), () -> Files.exists(deployed(name + ".failed")))
        .until(() -> Files.exists(deployed(name + ".deployed")));
  }

  private Path deployed(String file) {
    return app.file("server/deployments").resolve(file);
  }

  private static WebArchive war() {
    return ShrinkWrap.create(WebArchive.class).addClass(UserApp.class);
  }

  private static WebArchive withJars(WebArchive war, String names) {
    return war.addAsLibraries(jars(names));
  }

  /** Returns the jars that Maven has put into the sample, if their names match. */
  private static File[] jars(String names) {
    File libraries = SampleApp.SOURCES.resolve("target/shop/WEB-INF/lib").toFile();
    return libraries.listFiles((directory, name) -> name.matches(names));
  }
}
