package io.novakms.conformance;

import io.novakms.auth.ChannelRoute;
import io.novakms.crypto.StrictJson;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Mischief;
import io.novakms.testing.TlsEnd.Node;
import io.novakms.testing.TlsEnd.Told;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * How a client opens, uses and leaves a channel (protocol, section 22). These scenes are left out
 * for a client that opens none.
 */
final class ChannelScenes {
  private static final String GROUP = "channels";
  private static final String KEY = "confidential-name";

  private final Stage stage;

  /** Every request with a proof that has reached the front. */
  private final List<Asked> proven = new CopyOnWriteArrayList<>();

  private ChannelScenes(Stage stage) {
    this.stage = stage;
  }

  static List<Scene> all() {
    return List.of(
        must(
            "a front records everything",
            "Send every call in the channel, also a probe. A read is POST /kms/data.",
            ChannelScenes::revealsNothing),
        must(
            "each opening has new secrets",
            "Draw a new ML-KEM key and a new 'secret' for each opening.",
            ChannelScenes::drawsNewSecrets),
        must(
            "an opening fails",
            "Only an unsealed 404 or 405 allows envelopes. After any other failure, open again.",
            ChannelScenes::staysOutOfEnvelopes),
        must(
            "an opening has no route",
            "If the app allows envelopes, use them after an unsealed 404 or 405 for the opening.",
            ChannelScenes::fallsBack),
        must(
            "the response to an earlier opening",
            "Check the signature and 'bound' of an opening's response, as for any envelope.",
            ChannelScenes::discardsAnOldOpening),
        must(
            "a nonce that contains a route",
            "Sign a nonce only if it is Base64. Otherwise the front chooses what the proof is for.",
            ChannelScenes::signsOnlyNonces),
        must(
            "a channel expires before a write",
            "After a sealed 403 channel_expired, open a new channel and send the request again.",
            ChannelScenes::renewsTheChannel),
        must(
            "a front feigns the expiry after a write",
            "A refusal without a seal leaves the write in doubt, whatever its code is.",
            ChannelScenes::keepsItsDoubt),
        must(
            "a node restarts between two attempts of a write",
            "After an unsealed 403 unauthorized, open a new channel and mark the write as a retry.",
            ChannelScenes::survivesARestart),
        must(
            "a node goes back to an earlier release",
            "After an unsealed 403 unauthorized or 405, fetch a nonce. If it has no 'channels', use"
                + " envelopes if the app allows them.",
            ChannelScenes::survivesADowngrade),
        must(
            "a front hides the channels from a client without options",
            "Unless the app allows envelopes, never sign a former proof, and refuse the call.",
            ChannelScenes::requiresChannels),
        should(
            "calls share one channel",
            "Keep a channel until a minute before its end, because an opening costs a round trip.",
            ChannelScenes::keepsItsChannel),
        should(
            "an opening is refused before a write",
            "An opening is no attempt of the write, so its failure leaves no doubt.",
            ChannelScenes::refusesWithoutDoubt));
  }

  private static Scene must(String title, String lesson, Consumer<ChannelScenes> plot) {
    return new Scene(GROUP, title, true, lesson, stage -> plot.accept(begun(stage)));
  }

  private static Scene should(String title, String lesson, Consumer<ChannelScenes> plot) {
    return new Scene(GROUP, title, false, lesson, stage -> plot.accept(begun(stage)));
  }

  /** Has the client store a value at one node, and leaves the scene out if it opens no channel. */
  private static ChannelScenes begun(Stage stage) {
    ChannelScenes play = new ChannelScenes(stage);
    stage.knowsNodes(0);
    play.front(any -> false, Node::ask);
    stage.put(KEY, "v");
    play.reads();
    if (play.openings().isEmpty()) {
      throw new UnsupportedException();
    }
    return play;
  }

  private void revealsNothing() {
    stage.ask("derive", "path", KEY, "context", "", "length", "32").done();
    stage.ask("get", "key", KEY, "consistent", "").isValue("v");
    stage.ask("keys").done();
    stage.ask("delete", "key", KEY).done();
    requireNoFormerProof();
    if (proven.stream().anyMatch(asked -> (asked.target() + text(asked)).contains(KEY))) {
      throw new Complaint("a request showed the name of a value");
    }
  }

  private void drawsNewSecrets() {
    stage.knowsNodes(0);
    reads();
    List<JsonNode> contents =
        openings().stream().map(asked -> stage.cluster().opened(0, text(asked))).toList();
    for (String field : List.of("kem_public_key", "secret")) {
      if (contents.stream().map(one -> one.path(field)).distinct().count() < contents.size()) {
        throw new Complaint("two openings had the same '" + field + "'");
      }
    }
  }

  private void staysOutOfEnvelopes() {
    stage.allowsEnvelopes();
    List<Mischief> failures =
        List.of(
            (node, asked) -> null,
            (node, asked) -> node.ask(asked).saying(200, "{}"),
            (node, asked) -> Stage.plain(400, "bad_request"),
            (node, asked) -> Stage.plain(403, "unauthorized"),
            (node, asked) -> Stage.closed());
    for (Mischief failure : failures) {
      stage.knowsNodes(0);
      front(once(RequestInChannel::isOpening), failure);
      stage.get(KEY).isValueOr("v", "unavailable", "refused");
      requireNoFormerProof();
    }
  }

  private void fallsBack() {
    stage.allowsEnvelopes();
    for (int status : List.of(404, 405)) {
      stage.knowsNodes(0);
      front(RequestInChannel::isOpening, (node, asked) -> Stage.plain(status, "not_found"));
      reads();
    }
  }

  private void discardsAnOldOpening() {
    AtomicReference<String> first = new AtomicReference<>();
    front(
        RequestInChannel::isOpening,
        (node, asked) -> {
          Told given = node.ask(asked);
          first.compareAndSet(null, given.status() == 200 ? given.body() : null);
          return first.get() == null ? given : given.saying(200, first.get());
        });
    stage.knowsNodes(0);
    reads();
    stage.knowsNodes(0);
    proven.clear();
    stage.askInVain("get", "key", KEY).isError("unavailable");
    if (!proven.stream().allMatch(RequestInChannel::isOpening)) {
      throw new Complaint("it sent a call although no opening was answered");
    }
  }

  private void signsOnlyNonces() {
    String injected = ":GET:/kms/data/" + KEY + "?x=";
    stage.knowsNodes(0);
    front(
        asked -> asked.target().equals("/nonce"),
        (node, asked) -> {
          Told given = node.ask(asked);
          var body = StrictJson.object(given.body());
          return given.saying(
              200, body.put("nonce", body.path("nonce").asString() + injected) + "");
        });
    stage.askInVain("get", "key", KEY).isError("unavailable", "refused");
    if (proven.stream().anyMatch(asked -> Stage.header(asked, "x-app-nonce").contains(injected))) {
      throw new Complaint("it signed that nonce");
    }
  }

  private void renewsTheChannel() {
    String ticket = ticket(proven.get(proven.size() - 1));
    front(
        asked -> ticket.equals(ticket(asked)),
        (node, asked) ->
            stage.inChannel(0, asked).orElseThrow().refusal(403, ChannelRoute.EXPIRED));
    stage.isStored(claim().done(), "lock", "mine");
    requireNoFormerProof();
  }

  private void keepsItsDoubt() {
    AtomicBoolean isDelivered = new AtomicBoolean();
    front(
        asked -> asked.method().equals("PUT"),
        (node, asked) -> {
          if (isDelivered.getAndSet(true)) {
            return node.ask(asked.withBody(new byte[] {'{', '}'}));
          }
          node.ask(asked);
          return Stage.plain(403, ChannelRoute.EXPIRED);
        });
    claim().isError("undecided", "unavailable");
  }

  private void survivesARestart() {
    front(
        once(asked -> asked.method().equals("PUT")),
        (node, asked) -> {
          node.ask(asked);
          stage.cluster().restart(0);
          return null;
        });
    Reply written = claim();
    written.isDoneOr("undecided", "unavailable");
    stage.isStored(written, "lock", "mine");
    reads();
    requireNoFormerProof();
  }

  private void survivesADowngrade() {
    stage.allowsEnvelopes();
    for (Runnable call : List.<Runnable>of(this::reads, () -> stage.put("other", "w"))) {
      stage.cluster().offersChannels(true);
      stage.knowsNodes(0);
      reads();
      stage.cluster().offersChannels(false);
      call.run();
    }
  }

  private void requiresChannels() {
    stage.cluster().offersChannels(false);
    stage.ask("get", "key", KEY).isError("refused");
    stage.cluster().offersChannels(true);
    stage.knowsNodes(0);
    front(RequestInChannel::isOpening, (node, asked) -> Stage.plain(404, "not_found"));
    claim().isError("refused");
    requireNoFormerProof();
  }

  private void keepsItsChannel() {
    proven.clear();
    stage.put(KEY, "v");
    reads();
    if (!openings().isEmpty()) {
      throw new Complaint("it opened another channel although it had one");
    }
  }

  private void refusesWithoutDoubt() {
    stage.knowsNodes(0);
    front(RequestInChannel::isOpening, (node, asked) -> Stage.plain(403, "forbidden"));
    claim().isError("refused");
  }

  /** Has the front record each proof, and treat the chosen requests in its own way. */
  private void front(Predicate<Asked> isChosen, Mischief mischief) {
    stage
        .cluster()
        .end(0)
        .does(
            (node, asked) -> {
              if (!Stage.header(asked, "x-app-signature").isEmpty()) {
                proven.add(asked);
              }
              return isChosen.test(asked) ? mischief.answer(node, asked) : node.ask(asked);
            });
  }

  private static Predicate<Asked> once(Predicate<Asked> isChosen) {
    AtomicBoolean hasChosen = new AtomicBoolean();
    return asked -> isChosen.test(asked) && !hasChosen.getAndSet(true);
  }

  private void reads() {
    stage.get(KEY).isValue("v");
  }

  private Reply claim() {
    return stage.ask("put", "key", "lock", "value", "mine", "if_absent", "");
  }

  private List<Asked> openings() {
    return proven.stream().filter(RequestInChannel::isOpening).toList();
  }

  private void requireNoFormerProof() {
    for (Asked asked : proven) {
      if (RequestInChannel.routeOf(asked).isEmpty()) {
        throw new Complaint("it sent " + asked.method() + " " + asked.target() + " in no channel");
      }
    }
  }

  private static String ticket(Asked asked) {
    return RequestInChannel.routeOf(asked).flatMap(ChannelRoute::ticket).orElse("");
  }

  private static String text(Asked asked) {
    return new String(asked.body(), StandardCharsets.UTF_8);
  }
}
