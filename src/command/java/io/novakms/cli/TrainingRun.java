package io.novakms.cli;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The fixed run from which Java builds the command's ahead-of-time cache (docs/design/launcher.md).
 * The script starts it under {@code nova-kms dev}, so it sees no key or value of the user.
 */
final class TrainingRun {
  /**
   * Leaves out the commands that load the native cryptography, such as {@code secret}. Every start
   * would then verify its signed jar, and Java 25.0.3 crashes while it writes a cache if the run
   * has used a method reference to a class of a signed jar.
   */
  private static final List<String> COMMANDS =
      List.of(
          "kv put nova-kms/secrets/NAME",
          "kv get nova-kms/secrets/NAME",
          "kv list",
          "derive path",
          "sign key --message text",
          "encrypt");

  private TrainingRun() {}

  static void main() {
    Shell process = Shell.ofProcess();
    for (String command : COMMANDS) {
      InputStream in = new ByteArrayInputStream("value".getBytes(StandardCharsets.UTF_8));
      Shell shell =
          new Shell(in, process.out(), process.err(), process.environment(), Optional::empty);
      int status = Main.run(shell, command.split(" "));
      if (status != 0) {
        System.exit(status);
      }
    }
    // The last command takes the path of a real start, and exits.
    Main.main("run --secret NAME -- true".split(" "));
  }
}
