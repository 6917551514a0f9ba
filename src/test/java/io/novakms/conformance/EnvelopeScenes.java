package io.novakms.conformance;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Node;
import io.novakms.testing.TlsEnd.Told;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The scenes with lies and lost messages once more, at nodes without channels. A client with
 * channels plays the originals in a channel, and still needs envelopes for earlier releases.
 */
final class EnvelopeScenes {
  private static final String GROUP = "nodes without channels";

  private EnvelopeScenes() {}

  static List<Scene> all() {
    return Stream.of(LyingScenes.inBothForms(), HostileScenes.all(), TroubledScenes.inBothForms())
        .flatMap(List::stream)
        .map(
            scene ->
                new Scene(
                    GROUP,
                    scene.title() + ", in envelopes",
                    scene.must(),
                    scene.lesson(),
                    inEnvelopes(scene.plot())))
        .toList();
  }

  /** Returns a plot in which no node offers channels, so that it can change what is sealed. */
  static Scene.Plot inEnvelopes(Scene.Plot plot) {
    return stage -> {
      stage.cluster().offersChannels(false);
      stage.allowsEnvelopes();
      plot.play(stage);
    };
  }

  /** Answers as a node without channels does. */
  static Told withoutChannels(Node node, Asked asked) {
    if (RequestInChannel.isOpening(asked)) {
      return Stage.plain(404, "not_found");
    }
    if (RequestInChannel.routeOf(asked).isPresent()) {
      boolean isRead = asked.method().equals("POST") && asked.target().startsWith("/kms/data?");
      return isRead ? Stage.plain(405, "method_not_allowed") : Stage.plain(403, "unauthorized");
    }
    Told told = node.ask(asked);
    if (!asked.target().equals("/nonce")) {
      return told;
    }
    ObjectNode body = StrictJson.object(told.body());
    return told.saying(told.status(), body.without("channels").toString());
  }
}
