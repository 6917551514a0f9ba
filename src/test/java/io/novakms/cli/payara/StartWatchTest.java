package io.novakms.cli.payara;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.Jvm;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exit status of a JVM whose main thread acts as Payara's does during a start. */
class StartWatchTest {
  private static final String EXIT_ON_FAILURE = "kms.exit.on.failed.start";
  private static final int SIGNALLED = 143;

  @ParameterizedTest
  @CsvSource({
    "begin, 1",
    "begin deployed, 0",
    "begin deployed failed, 1",
    "begin failed nodeStarted, 0",
    "begin signal, " + SIGNALLED,
    "agent, 1",
    "agent unsupportedPayara, 0"
  })
  void serverIsEndedOnlyIfItsApplicationIsKnownToBeMissing(String steps, int status)
      throws Exception {
    Process server = Jvm.of(List.of("-D" + EXIT_ON_FAILURE + "=true"), Start.class, steps).start();
    try {
      assertThat(server.waitFor(5, TimeUnit.MINUTES)).isTrue();
      assertThat(server.exitValue()).isEqualTo(status);
    } finally {
      server.destroyForcibly();
    }
  }

  /** Takes the steps in its argument on the main thread. */
  static final class Start {
    private Start() {}

    public static void main(String[] arguments) throws InterruptedException {
      StartWatch watch = new StartWatch();
      for (String step : arguments[0].split(" ")) {
        switch (step) {
          case "begin" -> watch.begin();
          case "deployed" -> watch.deployed();
          case "failed" -> watch.failed();
          case "nodeStarted" -> System.clearProperty(EXIT_ON_FAILURE);
          case "signal" -> beginShutdown();
          case "agent" -> PayaraExtension.premain("");
          case "unsupportedPayara" -> new PayaraExtension();
          default -> throw new IllegalArgumentException(step);
        }
      }
    }

    /** Begins a shutdown that lasts until the watch has decided. */
    private static void beginShutdown() throws InterruptedException {
      Thread watch =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().equals("nova-kms-start-watch"))
              .findAny()
              .orElseThrow();
      CountDownLatch begun = new CountDownLatch(1);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> outlast(watch, begun)));
      new Thread(() -> System.exit(SIGNALLED)).start();
      begun.await();
    }

    private static void outlast(Thread watch, CountDownLatch begun) {
      begun.countDown();
      try {
        watch.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
