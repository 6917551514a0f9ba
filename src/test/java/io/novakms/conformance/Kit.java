package io.novakms.conformance;

import io.novakms.conformance.Stage.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Plays scenes to one client, and notes what it got right. */
final class Kit {
  private final HonestCluster cluster;
  private final Patience patience;

  Kit(HonestCluster cluster, Patience patience) {
    this.cluster = cluster;
    this.patience = patience;
  }

  /** Every scene, in the order in which they are played. */
  static List<Scene> scenes() {
    return Stream.of(
            HonestScenes.all(),
            LyingScenes.all(),
            HostileScenes.all(),
            TroubledScenes.all(),
            ExtensionScenes.all(),
            GenerationScenes.all(),
            EncryptionScenes.all(),
            LockScenes.all(),
            GrantScenes.all(),
            ChannelScenes.all(),
            EnvelopeScenes.all(),
            CapsuleScenes.all(),
            NodeChoiceScenes.all())
        .flatMap(List::stream)
        .toList();
  }

  /** What came of a scene. */
  enum Outcome {
    RIGHT,
    WRONG,
    /** The client has no such call. */
    LEFT_OUT
  }

  /**
   * How a client did in a scene.
   *
   * @param complaint what it did wrong; empty where it did not
   */
  record Verdict(Scene scene, Outcome outcome, String complaint) {
    /** Whether the client is not fit for use because of it. */
    boolean isFatal() {
      return outcome == Outcome.WRONG && scene.must();
    }
  }

  /** Plays {@code scenes}, and tells {@code board} of each verdict at once. */
  List<Verdict> play(List<Scene> scenes, Client client, Consumer<Verdict> board) {
    List<Verdict> verdicts = new ArrayList<>();
    for (Scene scene : scenes) {
      Verdict verdict = play(scene, new Stage(cluster, client, patience));
      verdicts.add(verdict);
      board.accept(verdict);
    }
    return verdicts;
  }

  private static Verdict play(Scene scene, Stage stage) {
    try (stage) {
      stage.begin();
      scene.plot().play(stage);
      return new Verdict(scene, Outcome.RIGHT, "");
    } catch (Complaint e) {
      return new Verdict(scene, Outcome.WRONG, e.getMessage());
    } catch (UnsupportedException e) {
      return new Verdict(scene, Outcome.LEFT_OUT, "");
    }
  }
}
