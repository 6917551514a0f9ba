package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An app works with two versions of Bouncy Castle. Maven keeps both if their artifacts differ, as
 * {@code bcprov-jdk15on} and {@code bcprov-jdk18on} do.
 */
class TwoBouncyCastlesIT {
  private static final String JAR = System.getProperty("kms.client.jar");
  private static final String OLD = Path.of("target/old-bouncy-castle").toAbsolutePath() + "/*";
  private static final String CURRENT = Path.of("target/lib").toAbsolutePath() + "/*";
  private static final String PROGRAM =
      """
      import io.novakms.client.*;
      public class App {
        public static void main(String[] args) {
          NovaKms kms = NovaKms.configured();
          System.out.println("bytes: " + kms.derive("p").length);
          try {
            new JwtSigner(kms, "k", Algorithm.ML_DSA_65).sign("{}");
          } catch (IllegalStateException e) {
            System.out.println(e.getMessage());
          }
          new JwtSigner(new FakeKms("seed"), "k").sign("{}");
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
  void onlyEnvelopesWorkIfTheOldVersionComesFirst() throws Exception {
    assertThat(run("off", OLD, CURRENT)).contains("bytes: 32", "ML-DSA needs a newer");
  }

  @Test
  void usesChannelsIfTheCurrentVersionComesFirst() throws Exception {
    assertThat(run("require", CURRENT, OLD)).contains("bytes: 32").doesNotContain("needs a newer");
  }

  private String run(String mode, String first, String second)
      throws IOException, InterruptedException {
    Files.writeString(app.resolve("App.java"), PROGRAM);
    List<String> command =
        List.of(
            Programs.JDK.resolve("java").toString(),
            "-Dnova-kms.client.post-quantum=" + mode,
            "-cp",
            String.join(File.pathSeparator, JAR, first, second),
            "App.java");
    return Programs.run(app, node.environment(), command);
  }
}
