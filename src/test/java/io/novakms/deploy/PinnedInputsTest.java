package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.diagnostics.BuildVersion;
import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.NodeList;

/** The versions and checksums that files name are those of this build. */
class PinnedInputsTest {
  @Test
  void enclaveImageNamesItsImagesByDigestOrNotAtAll() throws Exception {
    Dockerfile file = Dockerfile.read("enclave/Dockerfile");

    assertThat(file.all("FROM")).containsExactly("${BUILD_IMAGE} AS build", "${BASE_IMAGE}");
    assertThat(file.all("ARG"))
        .filteredOn(argument -> argument.contains("_IMAGE="))
        .hasSize(2)
        .allMatch(argument -> argument.matches("\\w+=(\\S+@sha256:\\p{XDigit}{64})?"));
    assertThat(file.all("RUN")).noneMatch(command -> command.contains("apt-get"));
  }

  @Test
  void everyPluginOfTheImagesBuildIsPinned() throws Exception {
    String pins = ServerConfig.read("enclave/checksums.sha256");
    XPath xpath = XPathFactory.newInstance().newXPath();
    NodeList plugins =
        (NodeList)
            xpath.evaluate(
                "/project/build//plugins/plugin",
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse("pom.xml"),
                XPathConstants.NODESET);

    assertThat(plugins.getLength()).isPositive();
    for (int i = 0; i < plugins.getLength(); i++) {
      String jar = xpath.evaluate("concat('/', artifactId, '-', version, '.jar')", plugins.item(i));
      assertThat(pins.lines())
          .as("%s is not pinned: run server-config/enclave/pin.sh jars", jar)
          .anyMatch(pin -> pin.endsWith(jar));
    }
  }

  @ParameterizedTest
  @CsvSource({"java", "python", "typescript"})
  void clientHasTheProjectsLicence(String client) {
    assertThat(Path.of("clients", client, "LICENSE")).hasSameTextualContentAs(Path.of("LICENSE"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CHANGELOG.md                                                        | '## %s'
          README.md                                                           | nova_kms-%s-py3
          clients/java/README.md                                              | nova-kms-client-%s.pom
          clients/python/README.md                                            | nova_kms-%s-py3
          clients/java/pom.xml                                                | <version>%s</version>
          clients/java/sample/pom.xml                                         | <version>%s</version>
          clients/python/pyproject.toml                                       | version = "%s"
          clients/typescript/package.json                                     | "version": "%s"
          server-config/kubernetes/overlays/payara-micro/kustomization.yaml   | newTag: %s-
          server-config/kubernetes/overlays/payara-server/kustomization.yaml  | newTag: %s-
          server-config/kubernetes/overlays/wildfly/kustomization.yaml        | newTag: %s-
          """)
  void fileNamesTheVersionOfThisRelease(Path file, String text) {
    assertThat(file)
        .content()
        .contains(text.formatted(BuildVersion.VERSION.replace("-SNAPSHOT", "")));
  }
}
