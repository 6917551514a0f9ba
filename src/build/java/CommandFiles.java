import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Lays out the {@code nova-kms} command in {@code target/bin} and {@code target/lib}, and its
 * extension of Payara in {@code server-config/payara}. The same inputs give the same bytes.
 *
 * <pre>
 * CommandFiles.java BASEDIR TARGET TIMESTAMP CLASSPATH
 * </pre>
 */
final class CommandFiles {
  /** Libraries that only the build needs, and bundles of API jars that are also there singly. */
  private static final List<String> UNUSED = List.of("snakeyaml-", "jakarta.jakartaee-");

  private static final String EXTENSION = "io.novakms.cli.payara.PayaraExtension";

  /** Has HK2 create the extension before run level 10, at which Payara loads applications. */
  private static final String EXTENSION_SERVICE =
      """
      [%s]
      scope=org.glassfish.hk2.runlevel.RunLevel
      metadata=runLevelValue={9},runLevelMode={0}
      """
          .formatted(EXTENSION);

  private CommandFiles() {}

  public static void main(String[] args) throws IOException {
    Path base = Path.of(args[0]);
    Path target = Path.of(args[1]);
    LocalDateTime time = LocalDateTime.ofInstant(Instant.parse(args[2]), ZoneOffset.UTC);

    Path lib = Files.createDirectories(target.resolve("lib"));
    for (Path old : files(lib, "").values()) {
      Files.delete(old);
    }
    Map<String, Path> libraries = libraries(args[3]);
    for (Map.Entry<String, Path> library : libraries.entrySet()) {
      Files.copy(library.getValue(), lib.resolve(library.getKey()));
    }
    Map<String, Path> content = files(target.resolve("classes"), "");
    content.putAll(files(compileJavaCheck(base, target), ""));
    content.putAll(files(base.resolve("src/main/webapp"), "webapp/"));
    // The runnable jar has no server-config directory, but starts its node with this script too.
    Path startScript = base.resolve("server-config/payara/start-micro.sh");
    if (Files.exists(startScript)) {
      content.put("start-micro.sh", startScript);
      writeExtension(startScript.resolveSibling("nova-kms-payara.jar"), target, time);
    }
    writeJar(lib.resolve("nova-kms-command.jar"), manifest(libraries), content, time);

    // A checkout on Windows may have changed the line ends.
    for (String name : List.of("nova-kms", "age-plugin-nova-kms")) {
      Path script = Files.createDirectories(target.resolve("bin")).resolve(name);
      Files.writeString(
          script, Files.readString(base.resolve("src/main/sh/" + name)).replace("\r\n", "\n"));
      script.toFile().setExecutable(true, false);
    }
  }

  /** Compiles the main classes so that an old Java can load them, and returns their directory. */
  private static Path compileJavaCheck(Path base, Path target) throws IOException {
    Path output = target.resolve("launcher-classes");
    String[] arguments = {
      "--release=8",
      "-Xlint:-options",
      "-proc:none",
      "--class-path=" + target.resolve("classes"),
      "-d",
      output.toString(),
      base.resolve("src/launcher/java/io/novakms/cli/JavaCheck.java").toString()
    };
    if (ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments) != 0) {
      throw new IOException("JavaCheck.java does not compile");
    }
    return output;
  }

  /** The jar lies beside the scripts that use it, because operators and images copy only those. */
  private static void writeExtension(Path jar, Path target, LocalDateTime time) throws IOException {
    String classes = "io/novakms/cli/payara/";
    Map<String, Path> content = files(target.resolve("classes").resolve(classes), classes);
    content.put(
        "META-INF/hk2-locator/default",
        Files.writeString(target.resolve("payara-extension.hk2"), EXTENSION_SERVICE));
    Manifest manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    main.putValue("Premain-Class", EXTENSION);
    // Payara Server loads it as an OSGi bundle.
    main.putValue("Bundle-ManifestVersion", "2");
    main.putValue("Bundle-SymbolicName", "io.novakms.payara");
    main.putValue("DynamicImport-Package", "*");
    // A server that runs from the former jar keeps its file.
    Files.deleteIfExists(jar);
    writeJar(jar, manifest, content, time);
  }

  private static Map<String, Path> libraries(String classPath) throws IOException {
    Map<String, Path> libraries = new TreeMap<>();
    for (String entry : classPath.split(File.pathSeparator)) {
      Path jar = Path.of(entry);
      String name = jar.getFileName().toString();
      boolean isNeeded = name.endsWith(".jar") && UNUSED.stream().noneMatch(name::startsWith);
      if (isNeeded && libraries.put(name, jar) != null) {
        throw new IOException("two libraries are named " + name);
      }
    }
    return libraries;
  }

  private static Manifest manifest(Map<String, Path> libraries) {
    Manifest manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    main.put(Attributes.Name.MAIN_CLASS, "io.novakms.cli.JavaCheck");
    main.put(Attributes.Name.CLASS_PATH, String.join(" ", libraries.keySet()));
    // Without this, Java warns about the native cryptography.
    main.putValue("Enable-Native-Access", "ALL-UNNAMED");
    return manifest;
  }

  private static Map<String, Path> files(Path directory, String prefix) throws IOException {
    Map<String, Path> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(prefix + directory.relativize(file).toString().replace('\\', '/'), file);
      }
    }
    return files;
  }

  private static void writeJar(
      Path jar, Manifest manifest, Map<String, Path> content, LocalDateTime time)
      throws IOException {
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
      out.setLevel(Deflater.BEST_SPEED);
      out.putNextEntry(entry(JarFile.MANIFEST_NAME, time));
      manifest.write(out);
      for (Map.Entry<String, Path> file : content.entrySet()) {
        out.putNextEntry(entry(file.getKey(), time));
        Files.copy(file.getValue(), out);
      }
    }
  }

  private static ZipEntry entry(String name, LocalDateTime time) {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(time);
    return entry;
  }
}
