package io.novakms.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.conformance.Kit.Outcome;
import io.novakms.conformance.Stage.Patience;
import io.novakms.testing.ExampleClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The example client and the clients for Python and TypeScript pass every scene that they can play.
 * {@code -Dkms.python=FILE} names a Python that has its client installed, and the TypeScript client
 * must be built. Otherwise their tests are skipped. {@link JavaClientIT} plays the Java client.
 */
@Tag("ci")
class OwnClientsTest {
  /** A loaded machine may answer late, and that is no fault of the client. */
  private static final Patience FAIR =
      new Patience(Duration.ofSeconds(30), Duration.ofSeconds(1), Duration.ofSeconds(20));

  private static CompletableFuture<List<String>> example;
  private static Optional<CompletableFuture<List<String>>> typescript;
  private static Optional<CompletableFuture<List<String>>> python;

  /** Side by side, since they wait for most of their time. */
  @BeforeAll
  static void play() throws IOException {
    example = notRight(ExampleClient.conformanceCommand(), exampleScenes());
    boolean isBuilt = Files.isDirectory(Path.of("clients", "typescript", "dist"));
    typescript =
        isBuilt || "required".equals(System.getProperty("kms.typescript"))
            ? Optional.of(
                notRight("exec node clients/typescript/conformance.mjs --registry", Kit.scenes()))
            : Optional.empty();
    python =
        Optional.ofNullable(System.getProperty("kms.python"))
            .map(
                program ->
                    notRight(program + " clients/python/conformance.py --registry", Kit.scenes()));
  }

  @Test
  void exampleClientConforms() {
    assertThat(example.join()).containsExactly("the registry has the node's new keys: ");
  }

  @Test
  void clientForTypeScriptConforms() {
    assumeTrue(typescript.isPresent(), "the client for TypeScript was NOT tested: build it first");

    assertThat(typescript.orElseThrow().join()).isEmpty();
  }

  @Test
  void clientForPythonConforms() {
    assumeTrue(python.isPresent(), "the client for Python was NOT tested: see -Dkms.python");

    assertThat(python.orElseThrow().join()).isEmpty();
  }

  /** The example has no Capsule mode, and of the extensions only the one for retried writes. */
  private static List<Scene> exampleScenes() {
    Stream<Scene> basic =
        Stream.of(HonestScenes.all(), LyingScenes.all(), HostileScenes.all(), TroubledScenes.all())
            .flatMap(List::stream);
    return Stream.concat(basic, ExtensionScenes.all().stream().filter(scene -> !scene.must()))
        .toList();
  }

  /** Plays {@code scenes} to an adapter, and returns those that are wrong or left out. */
  static CompletableFuture<List<String>> notRight(String command, List<Scene> scenes) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (HonestCluster cluster = new HonestCluster();
              Client client = new ClientProcess(command)) {
            return new Kit(cluster, FAIR)
                .play(scenes, client, verdict -> {}).stream()
                    .filter(verdict -> verdict.outcome() != Outcome.RIGHT)
                    .map(verdict -> verdict.scene().title() + ": " + verdict.complaint())
                    .toList();
          }
        },
        task -> new Thread(task, "kit").start());
  }
}
