package io.novakms.acceptance;

import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.Deflater;

/**
 * Packs the command as the runnable jar has it, with the real launcher. Of the server it has only
 * the main class, which the command looks for. {@link ReleaseIT} builds the whole jar.
 */
final class CommandJar {
  private static final String SERVER = "fish/payara/micro/PayaraMicro.class";
  private static final List<String> LAUNCHER =
      List.of("JavaCheck", "JavaCheck$RunnableJar", "JarLauncher", "SafeRestart");

  private CommandJar() {}

  /** Writes {@code nova-kms.jar} into {@code directory}, and returns its path. */
  static Path write(Path directory) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(Attributes.Name.MAIN_CLASS, "io.novakms.cli.JavaCheck$RunnableJar");
    manifest.getMainAttributes().putValue("Enable-Native-Access", "ALL-UNNAMED");
    Path lib = BuiltWar.path().resolveSibling("lib");
    Path jar = directory.resolve("nova-kms.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        JarFile payara = new JarFile(System.getProperty("payara.micro.jar"));
        JarFile command = new JarFile(lib.resolve("nova-kms-command.jar").toFile());
        Stream<Path> libraries = Files.list(lib)) {
      out.setLevel(Deflater.NO_COMPRESSION);
      for (String name : LAUNCHER) {
        String file = "io/novakms/cli/" + name + ".class";
        add(out, file, command.getInputStream(command.getEntry(file)));
      }
      add(out, SERVER, payara.getInputStream(payara.getEntry(SERVER)));
      for (Path library : libraries.toList()) {
        add(out, "COMMAND-INF/" + library.getFileName(), Files.newInputStream(library));
      }
    }
    return jar;
  }

  private static void add(JarOutputStream out, String name, InputStream content)
      throws IOException {
    try (content) {
      out.putNextEntry(new JarEntry(name));
      out.write(content.readAllBytes());
    }
  }
}
