package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs each entry script with a {@code java} that prints its limit on core files. */
class CoreDumpsTest {
  @ParameterizedTest
  @CsvSource({
    "server-config/payara/start-micro.sh -jar micro.jar, 0",
    "server-config/docker/payara-server.sh server ., 0",
    "server-config/docker/wildfly.sh server ., 0",
    "src/main/sh/nova-kms node backup, 0",
    "src/main/sh/nova-kms run -- true, 0",
    "src/main/sh/nova-kms dev -- true, 8"
  })
  void javaWritesNoCoreDumpUnlessItStartsTheUsersProgram(
      String script, int limit, @TempDir Path directory) throws Exception {
    assumeTrue(Tool.run("sh", "-c", "ulimit -c 8").status() == 0, "core dumps are already off");
    Path server = directory.resolve("server");
    Tool.install(server.resolve("bin/java"), "echo limit $(ulimit -Hc)");
    Tool.install(server.resolve("bin/standalone.sh"), "server/bin/java");
    Tool.install(server.resolve("bin/asadmin"), "echo; echo server/bin/java");
    Files.createFile(
        Files.createDirectories(server.resolve("standalone/configuration"))
            .resolve("standalone.xml"));
    Files.createDirectories(server.resolve("glassfish/domains/domain1/config"));
    String root = Path.of("").toAbsolutePath().toString();
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", "ulimit -c 8; sh \"$0\"/" + script, root);
    shell.directory(directory.toFile()).environment().put("JAVA_HOME", server.toString());

    assertThat(Tool.run(shell).printed().lines()).contains("limit " + limit);
  }
}
