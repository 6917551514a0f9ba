package io.novakms.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Command lines to which file permissions apply, even if the tests run as root. */
public final class Unprivileged {
  private static final String CAPABILITIES = "-dac_override,-dac_read_search";

  private Unprivileged() {}

  /** Returns a command line that runs {@code command} as the same user. Root needs Linux. */
  public static String[] line(List<String> command) {
    List<String> line = new ArrayList<>();
    if ("root".equals(System.getProperty("user.name"))) {
      line.addAll(
          List.of("setpriv", "--inh-caps=" + CAPABILITIES, "--bounding-set=" + CAPABILITIES));
    }
    line.addAll(command);
    return line.toArray(String[]::new);
  }

  /** Runs {@code main} in such a JVM, and returns its short output, including standard error. */
  public static String output(Class<?> main, Object... arguments) throws IOException {
    List<String> command = Jvm.of(List.of(), main, arguments).command();
    Process process = new ProcessBuilder(line(command)).redirectErrorStream(true).start();
    try {
      assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(2));
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      process.destroyForcibly();
    }
  }
}
