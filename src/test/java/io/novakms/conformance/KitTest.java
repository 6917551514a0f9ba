package io.novakms.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.conformance.Kit.Outcome;
import io.novakms.conformance.Kit.Verdict;
import io.novakms.conformance.Stage.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The kit sees through clients that are wrong, in each of its scenes. */
@Tag("ci")
class KitTest {
  private static final Patience LITTLE =
      new Patience(Duration.ofSeconds(30), Duration.ofMillis(500), Duration.ofMillis(500));

  /** Those in which no node keeps a client waiting. */
  private static final List<Scene> UNTIMED =
      Stream.of(HonestScenes.all(), LyingScenes.all()).flatMap(List::stream).toList();

  private static List<Verdict> naive;
  private static List<Verdict> inventor;
  private static List<Verdict> deployed;

  /** Side by side, since they wait for most of their time. */
  @BeforeAll
  static void play() {
    // It would take minutes to see that this client never leaves the first node.
    Set<String> ofChoice = titles(NodeChoiceScenes.all());
    List<Scene> others =
        Kit.scenes().stream().filter(scene -> !ofChoice.contains(scene.title())).toList();
    CompletableFuture<List<Verdict>> first = played(new NaiveClient(), others);
    CompletableFuture<List<Verdict>> second = played(new NaiveClient.Inventor(), Kit.scenes());
    CompletableFuture<List<Verdict>> third = played(new DeployedClient(), UNTIMED);
    naive = first.join();
    inventor = second.join();
    deployed = third.join();
  }

  private static CompletableFuture<List<Verdict>> played(Client client, List<Scene> scenes) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (client;
              HonestCluster cluster = new HonestCluster()) {
            return new Kit(cluster, LITTLE).play(scenes, client, verdict -> {});
          }
        },
        task -> new Thread(task, "kit").start());
  }

  @Test
  void clientThatBelievesEverythingIsCaughtByEachLie() {
    assertThat(wrong(naive)).containsAll(titles(LyingScenes.all()));
  }

  @Test
  void clientThatBelievesEverythingIsRightWhereNobodyLies() {
    Set<String> honest = titles(HonestScenes.all());

    assertThat(naive)
        .filteredOn(verdict -> honest.contains(verdict.scene().title()))
        .filteredOn(verdict -> verdict.outcome() == Outcome.WRONG)
        .isEmpty();
  }

  @Test
  void eachSceneCatchesOneOfTwoBadClients() {
    Set<String> caught = new HashSet<>(wrong(naive));
    caught.addAll(wrong(inventor));

    assertThat(caught).containsAll(titles(Kit.scenes()));
  }

  @Test
  void pageNamesWhatTheDeployedRuntimeGetsWrong() throws IOException {
    String page = Files.readString(Path.of("docs", "reference", "conformance.md"));
    String list = page.substring(page.indexOf("it gets wrong:"));
    Set<String> named =
        Pattern.compile("(?m)^- (.+)$")
            .matcher(list)
            .results()
            .map(item -> item.group(1))
            .collect(Collectors.toSet());

    assertThat(deployed)
        .filteredOn(Verdict::isFatal)
        .extracting(verdict -> verdict.scene().title())
        .containsExactlyInAnyOrderElementsOf(named);
  }

  private static Set<String> wrong(List<Verdict> verdicts) {
    return verdicts.stream()
        .filter(verdict -> verdict.outcome() == Outcome.WRONG)
        .map(verdict -> verdict.scene().title())
        .collect(Collectors.toSet());
  }

  private static Set<String> titles(List<Scene> scenes) {
    return scenes.stream().map(Scene::title).collect(Collectors.toSet());
  }
}
