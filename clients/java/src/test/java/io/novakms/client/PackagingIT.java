package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jar works as a module, and with the oldest supported Jackson or an old Bouncy Castle. */
class PackagingIT {
  private static final String JAR = System.getProperty("kms.client.jar");
  private static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final Path JACKSON_2 = TARGET.resolve("jackson-2/*");
  private static final String PROGRAM =
      """
      package app;
      import io.novakms.client.*;
      public class Main {
        public static void main(String[] args) {
          NovaKms kms = NovaKms.configured();
          kms.put("k", kms.encrypt("hello".getBytes()));
          System.out.println(new String(kms.decrypt(kms.get("k").orElseThrow().bytes())));
          System.out.println(kms.usage("k", Policy.parse(args[0])).keySet());
        }
      }
      """;

  private static DevNode node;

  @TempDir private Path app;

  @BeforeAll
  static void start() throws IOException {
    node = new DevNode();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void moduleThatRequiresOnlyTheClientRuns() throws Exception {
    Files.writeString(app.resolve("module-info.java"), "module app { requires nova.kms.client; }");
    Files.writeString(app.resolve("Main.java"), PROGRAM);
    String modules = path(JAR, TARGET.resolve("lib"));

    run("javac", "-p", modules, "-d", "out", "module-info.java", "Main.java");

    assertThat(
            run(
                "java",
                "-p",
                path(modules, "out"),
                "-m",
                "app/app.Main",
                BudgetsTest.POLICY.normalForm()))
        .isEqualToIgnoringNewLines("hello[ether]");
  }

  @Test
  void programRunsWithTheOldestJackson3AndTheAnnotationsOfJackson2() throws Exception {
    // The source launcher requires the directory to match the package.
    Files.writeString(Files.createDirectory(app.resolve("app")).resolve("Main.java"), PROGRAM);
    String jars = path(JAR, JACKSON_2, TARGET.resolve("oldest-jackson/*"), TARGET.resolve("lib/*"));

    assertThat(run("java", "-cp", jars, "app/Main.java", BudgetsTest.POLICY.normalForm()))
        .isEqualToIgnoringNewLines("hello[ether]");
  }

  @Test
  void oldBouncyCastleWorksOnlyWithoutChannelsAndSaysWhatItLacks() throws Exception {
    Files.writeString(
        app.resolve("Old.java"),
        """
        import io.novakms.client.*;
        public class Old {
          public static void main(String[] args) {
            System.setProperty("nova-kms.client.post-quantum", "off");
            NovaKms kms = NovaKms.configured();
            System.out.println("bytes: " + kms.derive("p").length);
            new JwtSigner(kms, "k", Algorithm.P384).sign("{}");
            new JwtSigner(new FakeKms("seed"), "k").sign("{}");
            System.clearProperty("nova-kms.client.post-quantum");
            for (Runnable step : new Runnable[] {
                NovaKms::configured, () -> new JwtSigner(kms, "k", Algorithm.ML_DSA_65).sign("{}")}) {
              try {
                step.run();
              } catch (IllegalStateException e) {
                System.out.println(e.getMessage());
              }
            }
          }
        }
        """);
    String jars = path(JAR, TARGET.resolve("old-bouncy-castle/*"), path(jackson()));

    assertThat(run("java", "-cp", jars, "Old.java"))
        .contains("bytes: 32", "channels, which need a newer", "ML-DSA needs a newer");
  }

  private static Object[] jackson() throws IOException {
    try (Stream<Path> jars = Files.list(TARGET.resolve("lib"))) {
      return jars.filter(jar -> jar.getFileName().toString().startsWith("jackson")).toArray();
    }
  }

  private String run(String tool, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(Programs.JDK.resolve(tool).toString()));
    command.addAll(List.of(arguments));
    return Programs.run(app, node.environment(), command);
  }

  private static String path(Object... entries) {
    return Stream.of(entries).map(Object::toString).collect(Collectors.joining(File.pathSeparator));
  }
}
