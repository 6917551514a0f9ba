package io.novakms.devnet;

import io.novakms.tool.ToolFiles;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A Payara Server whose domain is configured, started and given the WAR as the manual describes.
 */
final class PayaraDomain implements DirectoryServer {
  private static final Path SCRIPT = Path.of("server-config/payara/configure.sh").toAbsolutePath();

  /** A part of the message that Payara logs when it has started. */
  private static final String STARTED = "startup time";

  private final Path home;
  private final InitializedNode node;
  private final AdminConsole console;
  private final Path passwordFile;
  private final long logBeforeStart;

  /** Configures the stock server in {@code home}, and gives its administrator a password. */
  PayaraDomain(Path home, InitializedNode node) {
    this.home = home;
    this.node = node;
    this.console = AdminConsole.withNewLogin(node.managementPort());
    this.passwordFile = home.resolve("admin-password");
    Programs.run(node.program(SCRIPT, home, node.directory()));
    Path change = home.resolve("admin-password-change");
    ToolFiles.createForOwner(
        change, "AS_ADMIN_PASSWORD=\nAS_ADMIN_NEWPASSWORD=" + console.password() + "\n");
    ToolFiles.createForOwner(passwordFile, "AS_ADMIN_PASSWORD=" + console.password() + "\n");
    Programs.run(asadmin(change, "change-admin-password", "--domain_name=domain1"));
    this.logBeforeStart = node.logLength();
  }

  @Override
  public ProcessBuilder command() {
    return asadmin(passwordFile, "start-domain", "--verbose");
  }

  @Override
  public void deploy(Process launcher) {
    node.awaitInLog(launcher, logBeforeStart, STARTED);
    Programs.run(asadmin(passwordFile, "deploy", node.launch().war()));
  }

  @Override
  public Optional<AdminConsole> console() {
    return Optional.of(console);
  }

  private ProcessBuilder asadmin(Path passwords, Object... command) {
    Stream<Object> tool =
        Stream.of(
            home.resolve("bin/asadmin"),
            "--port=" + node.managementPort(),
            "--user=" + console.user(),
            "--passwordfile=" + passwords);
    return node.program(Stream.concat(tool, Stream.of(command)).toArray());
  }
}
