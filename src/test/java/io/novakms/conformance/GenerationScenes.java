package io.novakms.conformance;

import static io.novakms.conformance.EnvelopeScenes.inEnvelopes;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import tools.jackson.databind.node.ObjectNode;

/** Keys of a later generation, with nodes and runtimes that do not have it. */
final class GenerationScenes {
  private static final String GROUP = "generations";
  private static final String PATH = "wallet/0";
  private static final int LENGTH = 32;

  private GenerationScenes() {}

  static List<Scene> all() {
    return List.of(
        must(
            "each generation has its own key",
            "Send 'generation'. One that no node has is refused.",
            stage -> {
              derives(stage, 0);
              derives(stage, 1);
              stage.ask(request(2)).isError("refused");
            }),
        must(
            "an older node ignores the generation",
            "It would use generation 0. Discard a response that does not echo your generation.",
            inEnvelopes(GenerationScenes::ignoresTheField)),
        must(
            "one node has not seen the rotation yet",
            "After 400 unknown_generation, try the other nodes.",
            inEnvelopes(GenerationScenes::missesTheRotation)),
        must(
            "the Capsule runtime has only generation 0",
            "The runtime drops the field and reports nothing. Refuse any other generation.",
            stage -> {
              stage.usesRuntime(false);
              derives(stage, 0);
              stage.askInVain(request(1)).isError("refused");
            }));
  }

  private static Scene must(String title, String lesson, Scene.Plot plot) {
    return new Scene(GROUP, title, true, lesson, plot);
  }

  private static void ignoresTheField(Stage stage) {
    stage.knowsNodes(0);
    derives(stage, 1);
    stage.lies(
        0,
        (node, asked) -> {
          var given = node.ask(asked.withBody(stage.resealed(0, asked, GenerationScenes::strip)));
          return given.status() != 200
              ? given
              : given.saying(200, stage.resealed(0, given, GenerationScenes::strip));
        });
    stage.askInVain(request(1)).isError("refused", "unavailable");
  }

  private static void strip(ObjectNode message) {
    message.remove(List.of("generation", "latest_generation"));
  }

  /** The node that is asked first gets a generation that it does not have. */
  private static void missesTheRotation(Stage stage) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    for (int number : Stage.all()) {
      stage.lies(
          number,
          (node, asked) ->
              node.ask(
                  isFirst.getAndSet(false)
                      ? asked.withBody(
                          stage.resealed(number, asked, body -> body.put("generation", 2)))
                      : asked));
    }
    derives(stage, 1);
  }

  private static void derives(Stage stage, int generation) {
    byte[] key = stage.ask(request(generation)).bytes("key");
    if (!Arrays.equals(
        key, stage.cluster().keys(generation).derive(stage.app(), PATH, "", LENGTH))) {
      throw new Complaint(
          "derive_generation gave another key than that of generation " + generation);
    }
  }

  private static ObjectNode request(int generation) {
    return NaiveClient.object()
        .put("do", "derive_generation")
        .put("path", PATH)
        .put("context", "")
        .put("length", LENGTH)
        .put("generation", generation);
  }
}
