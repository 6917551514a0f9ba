package io.novakms.acceptance;

import io.novakms.devnet.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The Java client on Payara Server, which has Jakarta EE 10 and an older Jackson. */
@Tag("long")
class ClientOnPayaraServerIT implements ClientOnServerContract {
  @Override
  public Process start(ServerPlan plan, Path war, int port, Map<String, String> settings, Path log)
      throws IOException {
    Path home = plan.file("payara6").toAbsolutePath();
    Directories.copy(Path.of(System.getProperty("payara.server.home")), home);
    Path domain = home.resolve("glassfish/domains/domain1");
    Path config = domain.resolve("config/domain.xml");
    Files.writeString(
        config,
        Files.readString(config)
            .replace("port=\"8080\"", "address=\"127.0.0.1\" port=\"" + port + "\"")
            // Neither the data grid nor the report to Payara may use the network.
            .replace(
                "<hazelcast-config-specific-configuration>",
                "<phone-home-runtime-configuration enabled=\"false\"/>"
                    + "<hazelcast-config-specific-configuration enabled=\"false\">"));
    PayaraPorts.free().write(config);
    Files.copy(war, Files.createDirectories(domain.resolve("autodeploy")).resolve("app.war"));
    return Command.of(plan, home.resolve("bin/asadmin").toString(), "start-domain", "--verbose")
        .with(settings)
        .with(Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"))
        .start(log);
  }
}
