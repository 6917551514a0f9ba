package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.Directories;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What {@code start-micro.sh} makes of its arguments, with a {@code java} that only prints its own.
 */
class MicroStartTest {
  private static final String SCRIPT =
      ServerConfig.ROOT.resolve("payara/start-micro.sh").toAbsolutePath().toString();

  private final Map<String, String> environment = new HashMap<>();

  @TempDir private Path directory;

  @BeforeEach
  void installJava() throws IOException {
    Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
    Files.writeString(
        java,
        """
        #!/bin/sh
        case "$*" in *-version* | -fullversion) [ ! -e damaged ]; exit ;; esac
        printf '%s\\n' "$@"
        """);
    assertThat(java.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void unpreparedServerGetsItsArgumentsAsTheyAre() throws Exception {
    assertThat(started("-Xmx2g", "-Da=b c", "-jar", "micro.jar", "--deploy", "a b.war", "-jar"))
        .endsWith(
            "-Xmx2g",
            "-Da=b c",
            "-jar",
            "micro.jar",
            "--deploy",
            "a b.war",
            "-jar",
            "--rootdir",
            unpacked());
  }

  @Test
  void preparedServerStartsFromWhatWasUnpackedWithAFreshRoot() throws Exception {
    prepare();
    Path old = Files.createDirectories(directory.resolve("payara-micro.root/applications"));

    assertThat(started("-Xmx2g", "-jar", "micro.jar", "--deploy", "a b.war"))
        .doesNotContain("-jar")
        .contains("-Xmx2g", "-XX:SharedArchiveFile=micro/classes.jsa")
        .endsWith(
            "@micro/java.options",
            "--rootdir",
            directory.toRealPath().resolve("payara-micro.root").toString(),
            "--deploy",
            "a b.war");
    assertThat(old).doesNotExist();
    assertThat(directory.resolve("payara-micro.root/config/domain.xml")).exists();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @EnabledOnOs(OS.LINUX)
  void refusesTheDirectoryOfARunningNodeAndChangesNothing(boolean isOfThisRelease)
      throws Exception {
    prepare();
    environment.put("JMX_PORT", Integer.toString(freePort()));
    List<String> arguments = started("-jar", "micro.jar");
    Path java = directory.resolve("jdk/bin/java");
    Files.writeString(java, "read -r line\n", StandardOpenOption.APPEND);
    // Release 1.0.0 started Java with the same arguments, but without a lock.
    Process node =
        isOfThisRelease
            ? run(SCRIPT, "-jar", "micro.jar")
            : run(java.toString(), arguments.toArray(String[]::new));
    try {
      assertThat(node.inputReader().lines().anyMatch("--rootdir"::equals)).isTrue();
      Path deployed = Files.createFile(directory.resolve("payara-micro.root/deployed"));
      String password = Files.readString(directory.resolve("payara-micro.operator/password"));

      Process second = run(SCRIPT, "-jar", "micro.jar");
      second.getOutputStream().close();

      assertThat(second.inputReader().lines())
          .singleElement()
          .asString()
          .contains("already running");
      assertThat(second.waitFor()).isEqualTo(1);
      assertThat(deployed).exists();
      assertThat(directory.resolve("payara-micro.operator/password")).hasContent(password);
    } finally {
      node.getOutputStream().close();
      node.waitFor();
    }
  }

  @Test
  void logIsInEnglishUnlessTheOperatorChoosesALanguage() throws Exception {
    assertThat(started("-Duser.language=de", "-jar", "micro.jar"))
        .containsSubsequence("-Duser.language=en", "-Duser.language=de");
  }

  @Test
  void damagedArchiveIsLeftOut() throws Exception {
    prepare();
    Files.createFile(directory.resolve("damaged"));

    assertThat(started("-jar", "micro.jar"))
        .contains("@micro/java.options")
        .noneMatch(argument -> argument.contains("SharedArchiveFile"))
        .anyMatch(line -> line.contains("run prepare-micro.sh again"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.8.0_452-b09", "17.0.15+6", "24.0.2+12"})
  void olderJavaIsRefused(String version) throws Exception {
    Files.writeString(
        directory.resolve("jdk/bin/java"),
        "#!/bin/sh\necho 'openjdk full version \"" + version + "\"' >&2\n");
    Process start = run(SCRIPT, "-jar", "micro.jar");

    assertThat(start.inputReader().lines()).singleElement().asString().contains("needs Java 25");
    assertThat(start.waitFor()).isEqualTo(1);
    Files.createFile(directory.resolve("micro.jar"));
    assertThat(preparing()).contains("needs Java 25");
  }

  @Test
  void javaUnderstandsWhatItIsNotToOptimize() throws Exception {
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("JMX_PORT", "0");

    assertThat(started("-version")).anyMatch(line -> line.contains("1 compiler directives added"));
  }

  @ParameterizedTest
  @CsvSource({
    "-Da=b, -Da=b, G1",
    "-XX:+UseSerialGC, -Da=b, Serial",
    "-Da=b, -XX:+UseParallelGC, Parallel",
    "@options, -Da=b, Serial",
    "-Da=b, -XX:VMOptionsFile=options, Serial"
  })
  void collectorIsG1EvenOnOneCoreUnlessTheOperatorChoseAnother(
      String argument, String inherited, String collector) throws Exception {
    Files.writeString(directory.resolve("options"), "-XX:+UseSerialGC");
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("JMX_PORT", "0");
    environment.put("JAVA_TOOL_OPTIONS", inherited);

    assertThat(started(argument, "-XX:ActiveProcessorCount=1", "-Xlog:gc", "-version"))
        .anyMatch(line -> line.endsWith("Using " + collector));
  }

  @Test
  void liveObjectsAloneDoNotReachTheThresholdForMarking() throws Exception {
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("JMX_PORT", "0");
    Map<String, String> flags = new HashMap<>();
    for (String line : started("-XX:+PrintFlagsFinal", "-version")) {
      String[] words = line.strip().split(" +");
      if (words.length > 3) {
        flags.put(words[1], words[3]);
      }
    }

    assertThat(flags).containsEntry("G1UseAdaptiveIHOP", "false");
    assertThat(Integer.parseInt(flags.get("InitiatingHeapOccupancyPercent")))
        .isGreaterThan(100 - Integer.parseInt(flags.get("MinHeapFreeRatio")));
  }

  @Test
  void headersAreCompactUnlessTheOperatorTurnsThemOff() throws Exception {
    assertThat(started("-XX:-UseCompactObjectHeaders", "-jar", "micro.jar"))
        .containsSubsequence("-XX:+UseCompactObjectHeaders", "-XX:-UseCompactObjectHeaders");
  }

  @Test
  void archiveHasCompactHeadersEvenIfJavaBringsNoneWithThem() throws Exception {
    Files.createFile(directory.resolve("micro.jar"));
    installPreparable("micro was successfully deployed in 3 milliseconds.");
    Path calls = directory.resolve("calls");
    Files.writeString(
        directory.resolve("jdk/bin/java"),
        "echo \"$*\" >> '%s'; case $* in *-Xshare:on*) exit 1 ;; esac\n".formatted(calls),
        StandardOpenOption.APPEND);

    assertThat(preparing()).contains("prepared: ");
    assertThat(Files.readAllLines(calls))
        .filteredOn(call -> call.contains("-Xshare:dump") || call.contains("ArchiveClassesAtExit"))
        .hasSize(2)
        .allSatisfy(call -> assertThat(call).contains("+UseCompactObjectHeaders", "/java.jsa"));
  }

  @Test
  void base64IntrinsicIsOff() throws Exception {
    assertThat(started("-jar", "micro.jar")).contains("-XX:-UseBASE64Intrinsics");
  }

  @Test
  void pauseGoalComesBeforeThatOfTheOperator() throws Exception {
    assertThat(started("-XX:MaxGCPauseMillis=20", "-jar", "micro.jar"))
        .containsSubsequence("-XX:MaxGCPauseMillis=100", "-XX:MaxGCPauseMillis=20");
  }

  @Test
  void unpreparedServerUnpacksIntoItsOwnDirectoryUnlessTheOperatorChoseOne() throws Exception {
    Path unpacked = Path.of(unpacked());
    Files.createDirectories(unpacked.resolve("left-by-a-killed-node"));

    assertThat(started("-jar", "micro.jar"))
        .contains("-Djava.io.tmpdir=" + unpacked)
        .endsWith("--rootdir", unpacked.toString());
    assertThat(unpacked).isEmptyDirectory();
    assertThat(started("-jar", "micro.jar", "--rootDir", "own")).endsWith("--rootDir", "own");

    environment.put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=elsewhere");
    assertThat(started("-jar", "micro.jar")).noneMatch(line -> line.contains("tmpdir"));
  }

  @Test
  void copyOfAPreparedServerDoesNotLoadTheClassesOfTheOriginal() throws Exception {
    Files.createFile(directory.resolve("micro.jar"));
    installPreparable("micro was successfully deployed in 3 milliseconds.");
    assertThat(preparing()).contains("prepared: ");
    installJava();
    Directories.copy(directory.resolve("micro"), directory.resolve("copy"));
    Files.createFile(directory.resolve("copy.jar"));

    assertThat(started("-jar", "copy.jar"))
        .endsWith("-jar", "copy.jar", "--rootdir", unpacked())
        .anyMatch(line -> line.contains("run prepare-micro.sh again"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void portOfProbesThatAnotherNodeHasIsReported() throws Exception {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      environment.put("HEALTH_PORT", Integer.toString(other.getLocalPort()));
      assertThat(started("-jar", "micro.jar"))
          .anyMatch(line -> line.contains("another node on this machine needs another HEALTH_PORT"))
          .endsWith("-jar", "micro.jar", "--rootdir", unpacked());
    }
    assertThat(started("-jar", "micro.jar")).noneMatch(line -> line.contains("HEALTH_PORT"));
  }

  @Test
  void jmxAgentGetsAsciiDigitsInEveryLocale() throws Exception {
    assertThat(started("-Dcom.sun.management.config.file=mine.properties", "-jar", "micro.jar"))
        .containsSubsequence("-Duser.extensions.format=u-nu-latn", "-jar");
  }

  @Test
  void operatorHasAPasswordThatIsNewAtEachStartAndTheServersUsersAlone() throws Exception {
    environment.put("JMX_PORT", Integer.toString(freePort()));
    Path made = directory.resolve("payara-micro.operator");

    assertThat(started("-jar", "micro.jar"))
        .contains(
            "-Dcom.sun.management.config.file=payara-micro.operator/jmx.properties",
            "-Djava.rmi.server.hostname=127.0.0.1");

    assertThat(Files.readString(made.resolve("jmx.properties")))
        .contains("port=" + environment.get("JMX_PORT"), "host=127.0.0.1", "authenticate=true");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(made)))
        .isEqualTo("rwx------");
    String first = Files.readString(made.resolve("password"));
    assertThat(first).matches("operator [0-9a-f]{32}\n");
    started("-jar", "micro.jar");
    assertThat(Files.readString(made.resolve("password"))).isNotEqualTo(first);
  }

  @Test
  void jmxIsLeftToTheOperatorWhoSetItUp() throws Exception {
    String own = "-Dcom.sun.management.config.file=mine.properties";
    assertThat(started(own, "-jar", "micro.jar"))
        .filteredOn(argument -> argument.contains("com.sun.management"))
        .containsExactly(own);

    environment.put("JMX_PORT", "0");
    assertStartedWithoutJmx(started("-jar", "micro.jar"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void nodeStartsWithoutJmxWhereItsPortIsTaken() throws Exception {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      environment.put("JMX_PORT", Integer.toString(other.getLocalPort()));
      List<String> printed = started("-jar", "micro.jar");
      assertThat(printed).anyMatch(line -> line.contains("it needs another JMX_PORT"));
      assertStartedWithoutJmx(printed);
    }
  }

  @Test
  void optionsAreThoseOfTheServersManifest() throws IOException {
    try (JarFile jar = new JarFile("target/server/payara-micro.jar")) {
      Attributes manifest = jar.getManifest().getMainAttributes();
      assertThat(ServerConfig.read("payara/micro-java.options").lines())
          .filteredOn(line -> !line.startsWith("#"))
          .containsExactlyInAnyOrderElementsOf(
              Stream.concat(
                      options("--add-exports=", manifest.getValue("Add-Exports")),
                      options("--add-opens=", manifest.getValue("Add-Opens")))
                  .toList());
      assertThat(ServerConfig.read("payara/prepare-micro.sh"))
          .contains("echo " + manifest.getValue("Start-Class"));
    }
  }

  /** The others are left out of what the server reads at each start. */
  @Test
  void typesOfTheConsolesFilesStay() throws IOException {
    String script = ServerConfig.read("payara/prepare-micro.sh");
    try (Stream<Path> files = Files.list(Path.of("src/main/webapp/console"))) {
      assertThat(files.map(file -> file.toString().replaceAll(".*\\.", "")).distinct())
          .allSatisfy(type -> assertThat(script).containsPattern("<extension>\\(.*\\b" + type));
    }
  }

  @Test
  void serverWhoseKeyStoreCanNotBeReadEndsInOneLine() throws Exception {
    Path store = directory.resolve("tls.p12");
    Files.writeString(
        directory.resolve("tls.properties"), "javax.net.ssl.keyStore=" + store + "\n");
    String[] arguments = {
      "-Dkms.https.port=443", "-jar", "a.jar", "--systemproperties", "tls.properties"
    };

    Process process = run(SCRIPT, arguments);
    assertThat(new String(process.getInputStream().readAllBytes()).lines())
        .singleElement()
        .asString()
        .contains("can't read " + store);
    assertThat(process.waitFor()).isEqualTo(1);

    Files.createFile(store);
    assertThat(started(arguments))
        .endsWith("--systemproperties", "tls.properties", "--rootdir", unpacked());
  }

  @Test
  void hostNameWithoutAnAddressEndsInOneLine() throws Exception {
    Tool.install(directory.resolve("bin/uname"), "echo kms-1");
    Tool.install(directory.resolve("bin/getent"), "exit 2");
    environment.put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));

    Process process = run(SCRIPT, "-jar", "micro.jar");

    assertThat(process.inputReader().lines())
        .singleElement()
        .asString()
        .contains("host name 'kms-1' does not resolve", "'127.0.1.1 kms-1' to /etc/hosts");
    assertThat(process.waitFor()).isEqualTo(1);
  }

  /** The status 127 is that of a system without {@code getent}, such as macOS. */
  @ParameterizedTest
  @CsvSource({
    "exit 127, -Da=b",
    "[ $1 = hosts ] || exit 2, -Da=b",
    "[ $1 = ahosts ] || exit 2, -Da=b",
    "exit 2, -Djdk.net.hosts.file=own hosts",
    "exit 2, @options"
  })
  void serverStartsIfJavaMayFindTheHostName(String getent, String option) throws Exception {
    Tool.install(directory.resolve("bin/uname"), "echo kms-1");
    Tool.install(directory.resolve("bin/getent"), getent);
    Files.writeString(directory.resolve("own hosts"), "10.0.0.1 KMS-1\n");
    environment.put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));

    assertThat(started(option, "-jar", "micro.jar")).contains("micro.jar");
  }

  /** An interrupted preparation leaves a part of what is begun with its options. */
  @Test
  void onlyWhatAPreparationLeftIsReplacedByTheNext() throws Exception {
    Files.createFile(directory.resolve("micro.jar"));
    Path others = Files.createFile(Files.createDirectory(directory.resolve("micro")).resolve("x"));
    assertThat(preparing()).contains("micro exists, but this script did not create it");
    assertThat(others).exists();

    Files.createFile(directory.resolve("micro/java.options"));
    assertThat(preparing()).doesNotContain("did not create it");
    assertThat(others).doesNotExist();
  }

  @Test
  void serverThatDeployedNothingIsNotPrepared() throws Exception {
    Files.createFile(directory.resolve("micro.jar"));
    installPreparable("DeploymentContext does not contain any EJB");
    assertThat(preparing()).contains("any EJB", "the application did not start, see above");
    assertThat(directory.resolve("micro/classes.jsa")).doesNotExist();

    installPreparable("micro was successfully deployed in 3 milliseconds.");
    assertThat(preparing()).contains("prepared: ");
    assertThat(directory.resolve("micro/classes.jsa")).exists();
  }

  @Test
  void replacedJarIsStartedInsteadOfTheServerThatWasUnpackedBefore() throws Exception {
    Files.writeString(directory.resolve("micro.jar"), "version 6");
    installPreparable("micro was successfully deployed in 3 milliseconds.");
    assertThat(preparing()).contains("prepared: ");
    installJava();
    assertThat(started("-jar", "micro.jar")).contains("@micro/java.options");

    Files.writeString(directory.resolve("micro.jar"), "version 7, which is larger");

    assertThat(started("-jar", "micro.jar"))
        .endsWith("-jar", "micro.jar", "--rootdir", unpacked())
        .anyMatch(line -> line.contains("run prepare-micro.sh again"));
  }

  /** A server that unpacks itself, leaves an archive of classes, and logs {@code line}. */
  private void installPreparable(String line) throws IOException {
    Files.writeString(
        directory.resolve("jdk/bin/java"),
        """
        #!/bin/sh
        case "$*" in
          *--outputlauncher*)
            cd micro
            mkdir config docroot lib
            touch config/default-web.xml config/payara-boot.properties ;;
          *ArchiveClassesAtExit=*)
            for option; do
              case $option in *ArchiveClassesAtExit=*) echo classes > "${option#*=}" ;; esac
            done
            echo '%s' ;;
        esac
        """
            .formatted(line));
    Path keytool = directory.resolve("jdk/bin/keytool");
    Files.writeString(
        keytool,
        """
        #!/bin/sh
        while [ "$1" != -destkeystore ]; do shift; done
        touch "$2"
        """);
    assertThat(keytool.toFile().setExecutable(true)).isTrue();
  }

  /** What {@code prepare-micro.sh} says; there is no server to unpack unless one was installed. */
  private String preparing() throws IOException {
    String script = SCRIPT.replace("start-micro", "prepare-micro");
    return new String(run(script, "micro.jar", "micro.jar").getInputStream().readAllBytes());
  }

  private void assertStartedWithoutJmx(List<String> arguments) throws IOException {
    assertThat(arguments)
        .endsWith("-jar", "micro.jar", "--rootdir", unpacked())
        .noneMatch(argument -> argument.contains("com.sun.management"));
  }

  private String unpacked() throws IOException {
    return directory.toRealPath().resolve("payara-micro.tmp").toString();
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static Stream<String> options(String name, String packages) {
    return Arrays.stream(packages.trim().split("\\s+")).map(one -> name + one + "=ALL-UNNAMED");
  }

  private void prepare() throws IOException {
    for (String part : List.of("config", "docroot", "lib")) {
      Files.createDirectories(directory.resolve("micro").resolve(part));
    }
    Files.createFile(directory.resolve("micro/config/domain.xml"));
    Files.createFile(directory.resolve("micro/classes.jsa"));
  }

  private List<String> started(String... arguments) throws IOException, InterruptedException {
    Process process = run(SCRIPT, arguments);
    String printed = new String(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as(printed).isZero();
    return printed.lines().toList();
  }

  private Process run(String script, String... arguments) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Stream.concat(Stream.of("sh", script), Arrays.stream(arguments)).toList());
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().putAll(environment);
    return builder.directory(directory.toFile()).redirectErrorStream(true).start();
  }
}
