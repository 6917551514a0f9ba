package io.novakms.deploy;

import static io.novakms.deploy.GuideCommands.block;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Runs {@code docs/guide/wildfly-console.md}; {@code WildFlyConsoleGuideIT} does the clicks. */
class WildFlyPageIT {
  private static final Path STOCK =
      Path.of(System.getProperty("wildfly.home", "target/server/wildfly-39.0.1.Final"));
  private static final String START =
      "env -u KMS_CA_FILE LAUNCH_JBOSS_IN_BACKGROUND=true /opt/wildfly/bin/standalone.sh > wildfly.log 2>&1 &";

  @AutoClose private ServerPage server;

  @BeforeEach
  void install(TestInfo test) throws Exception {
    String name = "wildfly-" + test.getTestMethod().orElseThrow().getName();
    server = new ServerPage(name, STOCK, "/opt/wildfly");
  }

  @Tag("long")
  @Test
  void pageLeadsFromNothingToUp() throws Exception {
    server.edit("bin/standalone.conf", "-Xms64m -Xmx512m", "-Xms2g -Xmx2g");
    String page =
        GuideCommands.replaced(page(), "standalone.sh >", "standalone.sh -b 127.0.0.1 >")
            .replace(
                "\nexport KMS_CA_FILE",
                "\nsed -i /^HTTPS_ADDRESS=/d node-1/node.env\nexport KMS_CA_FILE");

    String printed =
        server.run(page + block("serves\nkeeps_secrets\nnova-kms node status --dir node-1"));

    assertThat(printed)
        .containsSubsequence(
            "-Xms2g -> -Xms512m",
            "enable-http2: true -> false",
            "turned off: the deployment scanner",
            "restore.sh",
            "1 of 1 members serve",
            "{\"status\":\"UP\"")
        .containsPattern("gate +open")
        .doesNotContain("other applications");
    assertThat(server.work().resolve("node-1/audit/audit.log.0")).content().contains("node.start");
    assertThat(server.home().resolve("standalone/log/server.log"))
        .content()
        .contains("listening on 127.0.0.1:" + server.httpsPort)
        .doesNotContain("\"event\"", "not a setting", "set up without");
  }

  @Tag("long")
  @Test
  void serverInUseIsReportedAndTheNodeMovesToTheFullProfile() throws Exception {
    String printed = server.run(page() + GuideCommands.script("guide/wildfly-in-use.sh"));

    assertThat(printed)
        .containsSubsequence(
            "1 of 1 members serve",
            "other applications:\n  shop.war (deployed",
            "old.war (in standalone/deployments, so it no longer starts)\nAn application",
            "restore.sh",
            "restored: standalone.xml",
            "turned off: remote clients of the message broker",
            "prepared: ",
            "also runs shop.war.",
            "Code: other_application");
  }

  /** Returns the page, with the server started from a new directory, where its output goes. */
  private static String page() throws IOException {
    String elsewhere =
        GuideCommands.replaced(
            GuideCommands.pages("wildfly-console"),
            START,
            "mkdir elsewhere\ncd elsewhere\n" + START + "\ncd ..");
    return GuideCommands.following(
        elsewhere,
        Map.of("says `started in`", "eventually grep -qs 'started in' elsewhere/wildfly.log"));
  }
}
