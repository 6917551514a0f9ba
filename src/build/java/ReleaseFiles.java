import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Makes what a release consists of, beside the WAR ({@code mvn -Prelease package}): an archive with
 * all that an operator needs, and one runnable jar that is both a node and the command. Both are
 * the same, byte for byte, wherever and whenever they are made of the same files.
 *
 * <pre>
 * ReleaseFiles.java BASEDIR TARGET VERSION TIMESTAMP PAYARA_MICRO
 * </pre>
 */
final class ReleaseFiles {
  /** What goes into the archive as it is. */
  private static final List<String> TAKEN =
      List.of(
          "CHANGELOG.md",
          "CONTRIBUTING.md",
          "LICENSE",
          "README.md",
          "SECURITY.md",
          "clients/java/Conformance.java",
          "clients/java/README.md",
          "clients/python/README.md",
          "clients/python/conformance.py",
          "clients/python/examples/customers.py",
          "clients/python/examples/kubernetes_grants.py",
          "clients/typescript/README.md",
          "docs",
          "server-config",
          "src/main/openapi",
          "src/main/solidity");

  private static final Pattern EXAMPLE = Pattern.compile("(?s)```python\\R(.*?)```");

  private static final String WAR = "nova-kms.war";
  private static final String EXTENSION = "nova-kms-payara.jar";
  private static final String SBOM = "nova-kms.cdx.json";
  private static final String SUMS = "SHA256SUMS";

  /** Where Payara Micro notes its options, under the time of day and in no order. */
  private static final String OPTIONS = "MICRO-INF/deploy/payaramicro.properties";

  /** The runnable jar's main class, which starts either Payara Micro or the command. */
  private static final String LAUNCHER = "io.novakms.cli.JavaCheck$RunnableJar";

  /** The classes of the command that the runnable jar needs at its top level. */
  private static final String LAUNCHER_FILES =
      "io/novakms/cli/(JavaCheck.*|JarLauncher|SafeRestart)\\.class";

  private final Path base;
  private final Path target;
  private final String name;
  private final Instant time;
  private final Path micro;

  private ReleaseFiles(String[] args) {
    base = Path.of(args[0]);
    target = Path.of(args[1]);
    name = "nova-kms-" + args[2];
    time = Instant.parse(args[3]);
    micro = Path.of(args[4]);
  }

  public static void main(String[] args) throws Exception {
    // A time in an archive is a local one.
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    ReleaseFiles release = new ReleaseFiles(args);
    release.archive();
    release.runnable();
  }

  private void archive() throws IOException, GeneralSecurityException {
    Map<String, Path> files = new TreeMap<>();
    files.put(WAR, target.resolve(WAR));
    files.put(SBOM, target.resolve(SBOM));
    collect(target, "bin", files);
    commandLibraries().forEach(jar -> files.put("lib/" + jar.getFileName(), jar));
    files.put("server/payara-micro.jar", micro);
    files.put("app.py", example());
    collect(target, "clients", files);
    for (String taken : TAKEN) {
      collect(base, taken, files);
    }
    StringBuilder sums = new StringBuilder();
    for (Map.Entry<String, Path> file : files.entrySet()) {
      sums.append(sha256(file.getValue())).append("  ").append(file.getKey()).append('\n');
    }
    Path zip = target.resolve(name + ".zip");
    Files.deleteIfExists(zip);
    // Scripts stay executable, which java.util.zip can't say.
    Map<String, ?> options = Map.of("create", "true", "enablePosixFileAttributes", true);
    try (FileSystem archive =
        FileSystems.newFileSystem(URI.create("jar:" + zip.toUri()), options)) {
      Path top = archive.getPath(name);
      for (Map.Entry<String, Path> file : files.entrySet()) {
        add(top.resolve(file.getKey()), Files.readAllBytes(file.getValue()));
      }
      add(top.resolve(SUMS), sums.toString().getBytes());
    }
  }

  /** Adds a file or directory, under its path relative to {@code root}. */
  private static void collect(Path root, String path, Map<String, Path> files) throws IOException {
    try (Stream<Path> all = Files.walk(root.resolve(path))) {
      all.filter(Files::isRegularFile)
          .forEach(file -> files.put(root.relativize(file).toString().replace('\\', '/'), file));
    }
  }

  /** Writes the README's example into a file, and returns that. */
  private Path example() throws IOException {
    Matcher example = EXAMPLE.matcher(Files.readString(base.resolve("README.md")));
    if (!example.find()) {
      throw new IOException("README.md has no Python example for the archive's app.py");
    }
    return Files.writeString(target.resolve("app.py"), example.group(1));
  }

  /** Returns the jars of the command, which {@code CommandFiles} has laid out. */
  private List<Path> commandLibraries() throws IOException {
    try (Stream<Path> jars = Files.list(target.resolve("lib"))) {
      return jars.sorted().toList();
    }
  }

  private void add(Path entry, byte[] content) throws IOException {
    List<Path> made = new ArrayList<>();
    for (Path above = entry.getParent(); above != null && Files.notExists(above); ) {
      made.add(0, above);
      above = above.getParent();
    }
    for (Path directory : made) {
      Files.createDirectory(directory);
    }
    Files.write(entry, content);
    made.add(entry);
    for (Path one : made) {
      boolean runs =
          Files.isDirectory(one)
              || one.toString().endsWith(".sh")
              || one.getParent().endsWith("bin");
      Files.setPosixFilePermissions(
          one, PosixFilePermissions.fromString(runs ? "rwxr-xr-x" : "rw-r--r--"));
    }
    // Last: each change is one.
    FileTime date = FileTime.from(time);
    for (int i = made.size() - 1; i >= 0; i--) {
      Files.getFileAttributeView(made.get(i), BasicFileAttributeView.class)
          .setTimes(date, date, date);
    }
  }

  /** By Payara Micro's own means, with the files that an operator would start it with. */
  private void runnable() throws IOException, InterruptedException {
    Path work = Files.createTempDirectory(target, "runnable");
    Path payara = base.resolve("server-config").resolve("payara");
    // An operator of one file has no place for an option of Java: the port comes as the others do.
    Path preBoot = work.resolve("preboot.asadmin");
    Files.writeString(
        preBoot,
        Files.readString(payara.resolve("micro-preboot.asadmin"))
            .replace("${kms.https.port}", "${ENV=HTTPS_PORT:0}"));
    // As start-micro.sh has it.
    Path properties = work.resolve("start.properties");
    Files.writeString(properties, "org.glassfish.startupThreadPolicy=USE_NO_THREADS\n");
    // By this name alone Payara Micro knows that an application in the file is at "/".
    Path application = Files.copy(target.resolve(WAR), work.resolve("ROOT.war"));
    Path made = work.resolve("made.jar");
    List<String> line =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-jar",
            micro.toString(),
            "--systemproperties",
            properties.toString(),
            "--prebootcommandfile",
            preBoot.toString(),
            "--postbootcommandfile",
            payara.resolve("micro-postboot.asadmin").toString(),
            "--logproperties",
            payara.resolve("micro-logging.properties").toString(),
            "--nohazelcast",
            "--disablephonehome",
            "--sslcert",
            "nova-kms",
            "--deploy",
            application.toString(),
            "--outputUberJar",
            made.toString());
    Path log = work.resolve("log.txt");
    int status =
        new ProcessBuilder(line)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start()
            .waitFor();
    if (status != 0 || Files.notExists(made)) {
      throw new IOException("Payara Micro made no file that runs: " + Files.readString(log));
    }
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(made));
        ZipOutputStream out =
            new ZipOutputStream(Files.newOutputStream(target.resolve(name + ".jar")))) {
      copy(in, out);
      appendLauncher(out);
      append(out, "MICRO-INF/lib/" + EXTENSION, payara.resolve(EXTENSION));
      for (Path jar : commandLibraries()) {
        append(out, "COMMAND-INF/" + jar.getFileName(), jar);
      }
    }
    for (Path file : List.of(preBoot, properties, application, made, log, work)) {
      Files.delete(file);
    }
  }

  private void appendLauncher(ZipOutputStream out) throws IOException {
    try (FileSystem command =
            FileSystems.newFileSystem(target.resolve("lib").resolve("nova-kms-command.jar"));
        Stream<Path> files = Files.walk(command.getPath("io"))) {
      for (Path file : files.filter(f -> f.toString().matches(LAUNCHER_FILES)).sorted().toList()) {
        append(out, file.toString(), file);
      }
    }
  }

  private void append(ZipOutputStream out, String name, Path file) throws IOException {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(LocalDateTime.ofInstant(time, ZoneOffset.UTC));
    out.putNextEntry(entry);
    Files.copy(file, out);
    out.closeEntry();
  }

  /** The same entries, without what differs from one time to the next. */
  private void copy(ZipInputStream in, ZipOutputStream out) throws IOException {
    for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
      ZipEntry copy = new ZipEntry(entry.getName());
      copy.setTimeLocal(LocalDateTime.ofInstant(time, ZoneOffset.UTC));
      out.putNextEntry(copy);
      if (entry.getName().equals(OPTIONS)) {
        String options = new String(in.readAllBytes());
        for (String option : options.lines().filter(o -> !o.startsWith("#")).sorted().toList()) {
          out.write((option + "\n").getBytes());
        }
      } else if (entry.getName().equals(JarFile.MANIFEST_NAME)) {
        // The cryptographic libraries are native. Java warns about them without this.
        Manifest manifest = new Manifest(new ByteArrayInputStream(in.readAllBytes()));
        manifest.getMainAttributes().putValue("Enable-Native-Access", "ALL-UNNAMED");
        manifest.getMainAttributes().putValue("Main-Class", LAUNCHER);
        manifest.write(out);
      } else {
        in.transferTo(out);
      }
      out.closeEntry();
    }
  }

  private static String sha256(Path file) throws IOException, GeneralSecurityException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    try (InputStream in = Files.newInputStream(file)) {
      in.transferTo(
          new OutputStream() {
            @Override
            public void write(int one) {
              digest.update((byte) one);
            }

            @Override
            public void write(byte[] some, int from, int length) {
              digest.update(some, from, length);
            }
          });
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
