package io.novakms.deploy;

import static io.novakms.deploy.GuideCommands.block;
import static io.novakms.deploy.GuideCommands.replaced;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.LocalChain;
import io.novakms.devnet.OrphanGuard;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs the {@code sh} blocks of an application server's page in the guide, after those of "The
 * contracts". They run on a stock server, as a user other than root, and with nothing in the
 * environment but what the page names. Only the server's path, the ports and the heap are changed.
 * The working directory has a space in its name.
 *
 * <p>Added blocks can use {@code guide/reader.sh} and {@code guide/server-page.sh}. The output
 * stays in {@code target/clusters}.
 */
final class ServerPage implements AutoCloseable {
  private static final String NOBODY = "65534";
  private static final long MINUTES = 30;

  final int httpsPort = FreePorts.next();
  final int healthPort = FreePorts.next();
  final int managementPort = FreePorts.next();

  private final String printedHome;
  private final Path results;
  private final Path root;
  private final LocalChain chain;

  /**
   * Unpacks a release and a server where any user can reach them, and starts a chain.
   *
   * @param name names the directory under {@code target/clusters}
   * @param stock the server as it was downloaded
   * @param printedHome the server's path on the page, such as {@code /opt/wildfly}
   */
  ServerPage(String name, Path stock, String printedHome) throws Exception {
    this.printedHome = printedHome;
    this.results = Directories.make(Path.of("target", "clusters", name).toAbsolutePath());
    this.root = Files.createTempDirectory("server-page").toRealPath();
    Path target = BuiltWar.path().toAbsolutePath().getParent();
    Path release = Directories.make(root.resolve("release"));
    for (String part : List.of("bin", "lib", "classes", "nova-kms.war")) {
      Directories.copy(target.resolve(part), release.resolve(part));
    }
    Directories.copy(ServerConfig.ROOT, release.resolve("server-config"));
    Directories.copy(stock, home());
    Directories.make(work());
    this.chain = LocalChain.start(results.resolve("anvil.log"));
    chain.mineEachSecond();
  }

  /** Returns the server's directory. */
  Path home() {
    return root.resolve("server");
  }

  /** Returns the directory in which the commands start. */
  Path work() {
    return root.resolve("my nodes");
  }

  /** Changes a file of the server, as its administrator may have done. */
  void edit(String name, String stock, String own) throws IOException {
    Path file = home().resolve(name);
    String text = Files.readString(file);
    assertThat(text).contains(stock);
    Files.writeString(file, text.replace(stock, own));
  }

  /** Moves the WAR to the place where Maven builds it. */
  void moveWarAsInAClone() throws IOException {
    Path target = Directories.make(root.resolve("release/target"));
    Files.move(target.resolveSibling("nova-kms.war"), target.resolve("nova-kms.war"));
  }

  /** Returns {@code page} with its only line {@code command} run from the root directory. */
  static String elsewhere(String page, String command) {
    return replaced(page, command + "\n", "cd /\n" + command + "\ncd \"$OLDPWD\"\n");
  }

  /**
   * Runs the commands in {@code page}, which must all succeed, and returns their output. The page
   * must create its node with {@code nova-kms init node-1}.
   */
  String run(String page) throws Exception {
    String contracts =
        replaced(GuideCommands.section("start", "## The contracts"), "anvil --block", "# --block")
            .replace("http://127.0.0.1:8545", chain.contracts().rpc().url().toString());
    String commands =
        replaced(page, "\nnova-kms init node-1", "\nnova-kms init node-1" + ownSettings())
            .replace(printedHome, home().toString())
            .replace("127.0.0.1:8081", "127.0.0.1:" + healthPort)
            .replace("127.0.0.1:9990", "127.0.0.1:" + managementPort);
    String all =
        GuideCommands.script("guide/server-page.sh")
            + block("[ \"$(id -u)\" != 0 ]")
            + contracts
            + commands;
    return execute(Files.writeString(root.resolve("page.sh"), GuideCommands.shellScript(all)));
  }

  private String ownSettings() {
    return " --port %d --health-port %d --set MANAGEMENT_PORT=%d --set JMX_PORT=%d"
            .formatted(httpsPort, healthPort, managementPort, FreePorts.next())
        + " --set HTTPS_ADDRESS=127.0.0.1 --set JAVA_MAX_HEAP=512m --set KMS_WARM_UP_SECONDS=0";
  }

  private String execute(Path script) throws Exception {
    List<String> line = new ArrayList<>(otherUser());
    Path java = Path.of(System.getProperty("java.home"));
    if (!succeeds(line, "test", "-x", java.resolve("bin/java").toString())) {
      Tool.output("cp", "-RL", java.toString(), root.resolve("java").toString());
      java = root.resolve("java");
    }
    if (!line.isEmpty()) {
      Tool.output("chown", "-R", NOBODY + ":" + NOBODY, root.toString());
    }
    line.addAll(List.of("bash", script.toString()));
    ProcessBuilder shell = new ProcessBuilder(line).directory(work().toFile());
    shell.environment().clear();
    shell.environment().putAll(environment(java));
    Path output = results.resolve("commands.log");
    Process process = shell.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    OrphanGuard.ofThisJvm().add(process.toHandle());
    process.getOutputStream().close();
    boolean hasEnded = process.waitFor(MINUTES, TimeUnit.MINUTES);
    String printed = Files.readString(output, StandardCharsets.ISO_8859_1);
    assertThat(hasEnded).as("ended in time, after: %s", printed).isTrue();
    OrphanGuard.ofThisJvm().drop(process.toHandle());
    assertThat(process.exitValue()).as(printed).isZero();
    return printed;
  }

  private Map<String, String> environment(Path java) {
    Path release = root.resolve("release");
    return Map.of(
        "PATH", release.resolve("bin") + ":" + java.resolve("bin") + ":/usr/bin:/bin",
        "HOME", root.toString(),
        "JAVA_HOME", java.toString(),
        "RELEASE", release.toString(),
        "SERVER", home().toString(),
        // A server that runs for a minute needs no optimizing compiler.
        "JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -Duser.home=" + root);
  }

  /** Returns the command that gives up root's rights; it is empty for any other user. */
  private static List<String> otherUser() throws Exception {
    return Tool.output("id", "-u").strip().equals("0")
        ? List.of("setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups")
        : List.of();
  }

  private static boolean succeeds(List<String> wrapper, String... command) throws Exception {
    List<String> line = new ArrayList<>(wrapper);
    line.addAll(List.of(command));
    return Tool.run(line.toArray(String[]::new)).status() == 0;
  }

  /** Ends the processes that run from this test's directory, and keeps the server's log. */
  @Override
  public void close() throws IOException {
    // Payara's server is not a descendant of the shell.
    List<ProcessHandle> running =
        ProcessHandle.allProcesses()
            .filter(any -> any.info().commandLine().orElse("").contains(root + "/"))
            .toList();
    running.forEach(ProcessHandle::destroyForcibly);
    running.forEach(any -> any.onExit().completeOnTimeout(any, 1, TimeUnit.MINUTES).join());
    chain.close();
    try (var logs = Files.find(root, 6, (file, type) -> file.endsWith("server.log"))) {
      for (Path log : logs.toList()) {
        Files.write(results.resolve("server.log"), Files.readAllBytes(log));
      }
    }
    Directories.delete(root);
  }
}
