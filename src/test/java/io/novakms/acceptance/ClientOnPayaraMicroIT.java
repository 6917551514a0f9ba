package io.novakms.acceptance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ClientOnPayaraMicroIT implements ClientOnServerContract {
  @Override
  public Process start(ServerPlan plan, Path war, int port, Map<String, String> settings, Path log)
      throws IOException {
    // Nothing of a test may be reached from elsewhere.
    Files.writeString(
        plan.file("address"),
        "set configs.config.server-config.network-config.network-listeners.network-listener"
            + ".http-listener.address=127.0.0.1");
    return Command.of(
            plan,
            plan.javaHome().resolve("bin").resolve("java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-jar",
            Path.of(System.getProperty("payara.micro.jar")).toAbsolutePath().toString(),
            "--prebootcommandfile",
            "address",
            "--port",
            Integer.toString(port),
            "--nohazelcast",
            "--disablephonehome",
            "--deploy",
            war.toAbsolutePath().toString(),
            "--contextroot",
            "app")
        .with(settings)
        .start(log);
  }
}
