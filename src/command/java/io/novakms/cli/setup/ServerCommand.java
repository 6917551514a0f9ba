package io.novakms.cli.setup;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.ChildProcess;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.JarLauncher;
import io.novakms.cli.RunnableJar;
import io.novakms.cli.Subcommand;
import io.novakms.cli.UserProgram;
import io.novakms.config.NodeFile;
import io.novakms.disk.Presence;
import io.novakms.tool.SettingsFile;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nova-kms server}. */
@Command(
    name = "server",
    description = {
      "Run the node in a directory that init created, on Payara Micro.",
      "The log goes to standard output. Ctrl-C or SIGTERM stops the node in order, and SIGHUP is ignored."
    },
    footer = {"  nova-kms server node-1", "  nova-kms server /var/lib/nova-kms --heap 4g"})
public final class ServerCommand extends Subcommand {
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);
  private static final String LOCK = "server.lock";
  private static final String ROOT = "root";

  /** Java's exit statuses after SIGINT and SIGTERM. Payara exits with 0 if it fails to boot. */
  private static final Set<Integer> STOPPED_IN_ORDER = Set.of(130, 143);

  @Parameters(paramLabel = "DIR", description = "The node's directory.")
  private Path directory;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      defaultValue = "1g",
      description = "The node's maximum heap, which holds all data. Default: ${DEFAULT-VALUE}.")
  private String heap;

  @Option(
      names = "--java-option",
      paramLabel = "OPTION",
      description = "Another option for the node's Java. May be repeated.")
  private List<String> javaOptions = new ArrayList<>();

  @Option(
      names = "--payara",
      paramLabel = "JAR",
      description = "A Payara Micro to use instead of the bundled one.")
  private Path payara;

  /** Held until this process ends. */
  private FileLock lock;

  @Override
  protected ExitCode run() {
    require(heap.matches("[1-9][0-9]{0,6}[mMgG]"), "--heap must be a size such as 512m or 2g");
    Path file = directory.resolve(NodeDirectory.SETTINGS);
    // A pipe, as from a password manager, can be read only once.
    boolean nodeReadsFile = Presence.mayBeFile(file);
    Map<String, String> environment = environment(file, nodeReadsFile);
    refuseRootInOthersDirectory();
    List<String> options = new ArrayList<>(List.of("-Xmx" + heap, "-XX:+ExitOnOutOfMemoryError"));
    if (nodeReadsFile) {
      options.add("-D" + NodeFile.DIRECTORY + "=.");
      options.add("-D" + NodeFile.OVERRIDES_ENVIRONMENT + "=true");
    }
    options.addAll(javaOptions);
    ProcessBuilder node =
        new ProcessBuilder(Installation.nodeCommand(options, Optional.ofNullable(payara)))
            .directory(directory.toFile());
    node.environment().clear();
    node.environment().putAll(environment);
    lockDirectory();
    int status = runToEnd(node);
    if (!STOPPED_IN_ORDER.contains(status)) {
      throw CommandException.refused(
          "The node ended with status " + status + ". See its log above");
    }
    return ExitCode.OK;
  }

  /**
   * Returns this process's environment, overridden by {@code file}. It lacks the settings that the
   * node reads from the file by itself, because a copy would outlive the removal of their lines.
   */
  private Map<String, String> environment(Path file, boolean nodeReadsFile) {
    if (Files.notExists(file)) {
      throw new ToolException(file + " does not exist. Create the directory with nova-kms init");
    }
    Map<String, String> environment = new HashMap<>(shell().environment());
    UserProgram.PASSWORDS.forEach(environment::remove);
    environment.remove(NodeFile.DIRECTORY);
    Map<String, String> settings = new HashMap<>(SettingsFile.read(file));
    refuseOther(
        settings,
        "HTTPS_ADDRESS",
        "0.0.0.0",
        "Payara Micro listens on all addresses, so limit access to its port in the firewall");
    refuseOther(settings, "JAVA_MAX_HEAP", heap, "The heap is " + heap + "; set it with --heap");
    settings.keySet().removeIf(name -> nodeReadsFile && NodeFile.isForNode(name));
    environment.putAll(settings);
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    return environment;
  }

  /** A directory that comes from another server may have lines that only configure.sh reads. */
  private static void refuseOther(
      Map<String, String> settings, String name, String actual, String advice) {
    String wanted = settings.getOrDefault(name, "");
    require(
        wanted.isEmpty() || wanted.equalsIgnoreCase(actual),
        "nova-kms server does not follow " + name + ", so remove it from node.env. " + advice);
  }

  /** Root's node would leave files behind that the owner's node can't open. */
  private void refuseRootInOthersDirectory() {
    if (!ROOT.equals(System.getProperty("user.name"))) {
      return;
    }
    String owner;
    try {
      owner = Files.getOwner(directory).getName();
    } catch (IOException | UnsupportedOperationException e) {
      // The file system has no owners.
      return;
    }
    require(
        owner.equals(ROOT),
        ("%1$s belongs to user %2$s, who could not use the files that root would create in it."
                + " Start the node's service, or run: sudo -u %3$s nova-kms server %1$s. To run"
                + " this node as root from now on, first run: chown -R root %1$s")
            .formatted(directory, owner, owner.matches("\\d+") ? "'#" + owner + "'" : owner));
  }

  /** The start script also refuses a second node, but only on Linux. */
  private void lockDirectory() {
    Path file = directory.resolve(LOCK);
    try {
      lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE).tryLock();
    } catch (IOException e) {
      // A node can run in a read-only directory, or on a file system without locks.
      return;
    }
    if (lock == null) {
      throw CommandException.refused(
          "A node is already running in " + directory + ". Stop it first");
    }
  }

  private static int runToEnd(ProcessBuilder node) {
    JarLauncher.ignoreHangUps();
    try {
      ChildProcess child = ChildProcess.start(node, STOP_TIMEOUT, () -> {});
      RunnableJar.removeLibraries();
      return child.await();
    } catch (IOException e) {
      throw new ToolException("The node can't be started: " + e.getMessage());
    }
  }
}
