package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.FreePorts;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The Java in which the command and the runnable jar run. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class JavaStartIT {
  private static final String PRINT_FLAGS = "-XX:+PrintCommandLineFlags";

  @TempDir private Path directory;
  private Launcher launcher;

  @BeforeEach
  void install() throws IOException {
    launcher = new Launcher(directory);
  }

  @Test
  void commandTurnsTheBase64IntrinsicOff() {
    launcher.with("NOVA_KMS_JAVA_OPTIONS", PRINT_FLAGS);

    assertThat(launcher.run("nova-kms --version 2>&1").ok()).contains("-XX:-UseBASE64Intrinsics");
  }

  @Test
  void java8CanLoadTheMainClassesOfBothJars() throws IOException {
    try (JarFile jar =
        new JarFile(BuiltWar.path().resolveSibling("lib/nova-kms-command.jar").toFile())) {
      String main = jar.getManifest().getMainAttributes().getValue("Main-Class").replace('.', '/');
      for (String name : List.of(main, main + "$RunnableJar")) {
        byte[] code = jar.getInputStream(jar.getEntry(name + ".class")).readAllBytes();
        assertThat(ClassFile.of().parse(code).majorVersion()).isEqualTo(ClassFile.JAVA_8_VERSION);
      }
    }
  }

  @Test
  void runnableJarTurnsTheBase64IntrinsicOffAndBindsItsPortsAgain() throws IOException {
    // In another locale the command would start a second JVM beside the first.
    launcher.with("JAR", CommandJar.write(directory)).with("LC_ALL", "C.UTF-8");
    String debugger =
        "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:"
            + FreePorts.next();

    assertThat(launcher.run("java %s %s -jar $JAR --help".formatted(PRINT_FLAGS, debugger)).ok())
        .containsOnlyOnce("-XX:-UseBASE64Intrinsics")
        .contains("Exit codes:");
  }
}
