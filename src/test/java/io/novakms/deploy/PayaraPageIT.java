package io.novakms.deploy;

import static io.novakms.deploy.GuideCommands.block;
import static io.novakms.deploy.GuideCommands.replaced;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Runs {@code docs/guide/payara-console.md}; {@code PayaraConsoleGuideIT} does the clicks. */
class PayaraPageIT {
  private static final Path STOCK =
      Path.of(System.getProperty("payara.server.home", "target/server/payara6"));
  private static final String START = "env -u KMS_CA_FILE /opt/payara6/bin/asadmin start-domain";
  private static final String NEW_PASSWORD =
      "/opt/payara6/bin/asadmin change-admin-password --domain_name domain1\n";

  /** Gives asadmin the answers that a reader types at its prompts. */
  private static final String TYPED_PASSWORD =
      """
      export AS_ADMIN_USER=admin AS_ADMIN_PASSWORDFILE="$HOME/typed"
      printf 'AS_ADMIN_PASSWORD=\\nAS_ADMIN_NEWPASSWORD=typed-by-hand\\n' > "$HOME/typed"
      %secho AS_ADMIN_PASSWORD=typed-by-hand > "$HOME/typed"
      """
          .formatted(NEW_PASSWORD);

  @AutoClose private ServerPage server;

  @BeforeEach
  void install(TestInfo test) throws Exception {
    String name = "payara-" + test.getTestMethod().orElseThrow().getName();
    server = new ServerPage(name, STOCK, "/opt/payara6");
  }

  @Tag("long")
  @Test
  void pageLeadsFromNothingToUp() throws Exception {
    server.edit(
        "glassfish/domains/domain1/config/domain.xml",
        "-Xmx512m<",
        "-Xmx2g</jvm-options>\n<jvm-options>-Xms2g<");
    server.moveWarAsInAClone();

    String printed =
        server.run(page() + block("serves\nkeeps_secrets\nnova-kms node status --dir node-1"));

    assertThat(printed)
        .containsSubsequence(
            "-Xms2g -> -Xms512m",
            "http-listener-2 port: 8181 -> " + server.httpsPort,
            "turned off: autodeploy",
            "the administrator has no password",
            "change-admin-password executed successfully",
            "1 of 1 members serve",
            "{\"status\":\"UP\"")
        .containsPattern("gate +open")
        .doesNotContain("other applications");
    assertThat(server.work().resolve("node-1/audit/audit.log.0")).content().contains("node.start");
    assertThat(server.home().resolve("glassfish/domains/domain1/logs/server.log"))
        .content()
        .doesNotContain("has no effect", "set up without", "JMS_PROXY");
  }

  @Tag("long")
  @Test
  void domainInUseServesIsConfiguredAgainAndIsRestored() throws Exception {
    String secondVirtualServer =
        "/opt/payara6/bin/asadmin create-virtual-server --hosts intranet.example"
            + " --networklisteners http-listener-2 intranet\n";
    String deploy = "/opt/payara6/bin/asadmin deploy";
    String page = replaced(page(), "\n" + deploy, "\n" + secondVirtualServer + deploy);

    String printed = server.run(page + GuideCommands.script("guide/payara-in-use.sh"));

    assertThat(printed)
        .containsSubsequence(
            "1 of 1 members serve",
            "other applications:\n  shop\nAn application",
            "restore.sh",
            "hello, again",
            "restored: domain1")
        .containsOnlyOnce("the administrator has no password");
    Path domain = server.home().resolve("glassfish/domains/domain1");
    assertThat(domain.resolve("logs/server.log"))
        .content()
        .contains("--virtualservers server")
        .doesNotContain("server version");
    for (String file : new String[] {"domain.xml", "logging.properties", "domain-passwords"}) {
      assertThat(domain.resolve("config").resolve(file))
          .hasSameBinaryContentAs(STOCK.resolve("glassfish/domains/domain1/config").resolve(file));
    }
    assertThat(server.work().resolve("node-1/audit/audit.log.0")).content().contains("node.stop");
  }

  private String page() throws IOException {
    String printed = ServerPage.elsewhere(GuideCommands.pages("payara-console"), START);
    return block("export AS_ADMIN_PORT=" + server.managementPort)
        + GuideCommands.section("wildfly-console", "## Create the node")
        + replaced(printed, NEW_PASSWORD, TYPED_PASSWORD);
  }
}
