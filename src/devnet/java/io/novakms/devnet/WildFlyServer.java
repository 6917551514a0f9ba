package io.novakms.devnet;

import io.novakms.model.Hex;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;

/** A WildFly that is configured, started and given the WAR as the manual describes. */
final class WildFlyServer implements DirectoryServer {
  private static final Path SCRIPT = Path.of("server-config/wildfly/configure.sh").toAbsolutePath();

  /** The code of the message that WildFly logs when it has started without errors. */
  private static final String STARTED = "WFLYSRV0025";

  private final Path home;
  private final InitializedNode node;
  private final AdminConsole console;
  private final long logBeforeStart;

  /** Configures the stock server in {@code home}, and adds an administrator. */
  WildFlyServer(Path home, InitializedNode node) {
    this.home = home;
    this.node = node;
    this.console = AdminConsole.withNewLogin(node.managementPort());
    Programs.run(node.program(SCRIPT, home, node.directory()));
    addAdministrator();
    this.logBeforeStart = node.logLength();
  }

  @Override
  public ProcessBuilder command() {
    return node.program(home.resolve("bin/standalone.sh"));
  }

  @Override
  public void deploy(Process launcher) {
    node.awaitInLog(launcher, logBeforeStart, STARTED);
    String deploy = "--command=deploy \"" + node.launch().war() + "\"";
    Programs.run(node.program(home.resolve("bin/jboss-cli.sh"), "--connect", deploy));
  }

  @Override
  public Optional<AdminConsole> console() {
    return Optional.of(console);
  }

  /** Writes the line that {@code add-user.sh} would, which takes a password only as an argument. */
  private void addAdministrator() {
    Path users = home.resolve("standalone/configuration/mgmt-users.properties");
    String login = console.user() + ":ManagementRealm:" + console.password();
    try {
      byte[] hash = MessageDigest.getInstance("MD5").digest(login.getBytes(StandardCharsets.UTF_8));
      String line = "\n" + console.user() + "=" + Hex.encode(hash) + "\n";
      Files.writeString(users, line, StandardOpenOption.APPEND);
    } catch (IOException | NoSuchAlgorithmException e) {
      throw new DevnetException("the administrator could not be added to " + users, e);
    }
  }
}
