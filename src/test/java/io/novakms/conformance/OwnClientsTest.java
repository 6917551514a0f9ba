package io.novakms.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.conformance.Kit.Outcome;
import io.novakms.conformance.Stage.Patience;
import io.novakms.testing.ExampleClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The example client and those for Java and Python get right all that they are asked. {@code
 * -Dkms.python=FILE} names a Python with the latter, as {@code clients/python/README.md} installs
 * it; without that, its test is skipped.
 */
@Tag("ci")
class OwnClientsTest {
  /** A loaded machine may answer late, and that is no fault of the client. */
  private static final Patience FAIR =
      new Patience(Duration.ofSeconds(30), Duration.ofSeconds(1), Duration.ofSeconds(20));

  private static CompletableFuture<List<String>> example;
  private static CompletableFuture<List<String>> java;
  private static Optional<CompletableFuture<List<String>>> python;

  /** Side by side, since they wait for most of their time. */
  @BeforeAll
  static void play() throws IOException {
    example = notRight(ExampleClient.conformanceCommand());
    java =
        notRight(
            "exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '"
                + System.getProperty("java.class.path")
                + "' clients/java/Conformance.java --registry");
    python =
        Optional.ofNullable(System.getProperty("kms.python"))
            .map(program -> notRight(program + " clients/python/conformance.py --registry"));
  }

  @Test
  void exampleClientConforms() {
    assertThat(example.join()).containsExactly("the registry has the node's new keys: ");
  }

  @Test
  void clientForJavaConforms() {
    assertThat(java.join()).isEmpty();
  }

  @Test
  void clientForPythonConforms() {
    assumeTrue(python.isPresent(), "the client for Python was NOT tested: see -Dkms.python");

    assertThat(python.orElseThrow().join()).isEmpty();
  }

  private static CompletableFuture<List<String>> notRight(String command) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (HonestCluster cluster = new HonestCluster();
              Client client = new ClientProcess(command)) {
            return new Kit(cluster, FAIR)
                .play(Kit.scenes(), client, verdict -> {}).stream()
                    .filter(verdict -> verdict.outcome() != Outcome.RIGHT)
                    .map(verdict -> verdict.scene().title() + ": " + verdict.complaint())
                    .toList();
          }
        },
        task -> new Thread(task, "kit").start());
  }
}
