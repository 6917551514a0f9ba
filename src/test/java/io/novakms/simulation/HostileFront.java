package io.novakms.simulation;

import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Json;
import io.novakms.peer.PeerHttp.Answer;
import io.novakms.peer.PeerHttp.Head;
import io.novakms.peer.PeerHttp.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Terminates TLS in front of a node, for apps and for peers. It holds no key, and withholds,
 * repeats, reorders and recombines nonces, URLs, headers, bodies, statuses and responses. The seed
 * decides which of these moves it makes, and how often.
 */
final class HostileFront implements Network.Host {
  private static final String NEXT_NONCE = "x-kms-next-nonce";
  private static final String BODY_MAC = "x-sync-signature";
  private static final List<Integer> STATUSES = List.of(200, 400, 403, 404, 409, 413, 429, 503);
  private static final int KEPT = 4;

  /** What the front can do with an authenticated request. */
  enum Move {
    /** Keeps the request from the node, and makes up a response. */
    WITHHOLD,
    /** Delivers it with a body that the node refuses, and keeps the real one. */
    GARBLE,
    /** Delivers a request that is assembled from this one and a kept one. */
    RECOMBINE,
    /** Delivers it, keeps the response, and makes up another. */
    FORGE,
    /** Delivers it, and assembles a response from the real one and a kept one. */
    SWAP,
    /** Delivers it twice, and returns either response. */
    REPEAT,
    /** Lets later requests overtake it. */
    DELAY
  }

  /** What the front has kept of one caller's traffic, newest last. */
  private static final class Kept {
    final List<Request> requests = new ArrayList<>();
    final List<Answer> responses = new ArrayList<>();
    Optional<String> unspentNonce = Optional.empty();
  }

  private final Machine node;
  private final Chance chance;
  private final Map<String, Kept> callers = new HashMap<>();
  private final Map<Move, Long> moves = new EnumMap<>(Move.class);
  private final double hostility;
  private final double hiding;
  private boolean isHonest;

  /** Takes the place of {@code node} in {@code network}. */
  HostileFront(Machine node, Network network, Chance chance) {
    this.node = node;
    this.chance = chance;
    this.hostility = chance.spread(0.1, 0.4);
    this.hiding = chance.oneOf(List.of(0.0, 0.2, 1.0));
    network.add(node.name(), this);
  }

  /** Sets whether it passes everything on unchanged. */
  void setHonest(boolean honest) {
    isHonest = honest;
  }

  /** Returns how often it has made each move. */
  Map<Move, Long> moves() {
    return moves;
  }

  @Override
  public Optional<Process> listening() {
    return node.listening();
  }

  @Override
  public void answer(String from, Request request, Consumer<Answer> answer) {
    Kept kept = callers.computeIfAbsent(from, name -> new Kept());
    if (isHonest) {
      node.answer(from, request, answer);
    } else if (header(request, "-signature").isEmpty()) {
      node.answer(from, request, real -> answer.accept(document(kept, request, real)));
    } else {
      authenticated(from, kept, request, given -> answer.accept(withKeptNonce(kept, given)));
    }
  }

  private void authenticated(String from, Kept kept, Request request, Consumer<Answer> answer) {
    Optional<Request> twin =
        kept.requests.stream()
            .filter(old -> header(old, "-signature").equals(header(request, "-signature")))
            .findFirst();
    if (twin.isEmpty() && !chance.once(hostility)) {
      node.answer(from, request, answer);
      return;
    }
    // Two requests with one signature are rare, so the front never wastes them.
    Move move = twin.isPresent() ? Move.RECOMBINE : chance.oneOf(List.of(Move.values()));
    moves.merge(move, 1L, Long::sum);
    switch (move) {
      case WITHHOLD -> {
        kept.unspentNonce = header(request, "-nonce");
        keep(kept.requests, request);
        answer.accept(madeUp(kept));
      }
      case GARBLE -> {
        keep(kept.requests, request);
        Optional<byte[]> nothing = request.body().map(body -> new byte[] {'{', '}'});
        node.answer(
            from, new Request(request.method(), request.url(), request.headers(), nothing), answer);
      }
      case RECOMBINE -> {
        Request other = twin.orElseGet(() -> any(kept.requests).orElse(request));
        kept.requests.remove(other);
        keep(kept.requests, request);
        node.answer(from, recombined(request, other), answer);
      }
      case FORGE ->
          node.answer(
              from,
              request,
              real -> {
                answer.accept(madeUp(kept));
                keep(kept.responses, real);
              });
      case SWAP ->
          node.answer(
              from,
              request,
              real -> {
                answer.accept(swapped(real, any(kept.responses).orElse(real)));
                keep(kept.responses, real);
              });
      case REPEAT ->
          node.answer(
              from,
              request,
              first -> node.answer(from, request, second -> answer.accept(either(first, second))));
      case DELAY -> {
        node.process().sleep(chance.around(Duration.ofMillis(300)));
        node.answer(from, request, answer);
      }
    }
  }

  /** The HMAC of a peer belongs to the body, so it travels with the body. */
  private Request recombined(Request current, Request other) {
    Request line = chance.once(0.7) ? current : other;
    Request content = chance.once(0.8) ? other : current;
    Map<String, String> headers = new HashMap<>((chance.once(0.8) ? current : other).headers());
    headers.computeIfPresent(BODY_MAC, (name, own) -> content.headers().getOrDefault(name, own));
    return new Request(line.method(), line.url(), headers, content.body());
  }

  private Answer swapped(Answer real, Answer other) {
    int status = chance.once(0.2) ? chance.oneOf(STATUSES) : either(real, other).status();
    Answer signed = chance.once(0.8) ? real : other;
    return new Answer(new Head(status, signed.head().headers()), either(real, other).body());
  }

  private Answer madeUp(Kept kept) {
    int status = chance.once(0.5) ? 403 : chance.oneOf(STATUSES);
    String error = "{\"code\":\"unauthorized\",\"message\":\"made up\"}";
    Answer plain = new Answer(new Head(status, Map.of()), error.getBytes(StandardCharsets.UTF_8));
    return any(kept.responses).filter(old -> chance.once(0.3)).orElse(plain);
  }

  private Answer withKeptNonce(Kept kept, Answer given) {
    Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(given.head().headers());
    headers.computeIfPresent(
        NEXT_NONCE, (name, real) -> keptNonce(kept, 0.9).map(List::of).orElse(real));
    return new Answer(new Head(given.status(), headers), given.body());
  }

  /** Returns the nonce of a withheld request, or now and then one that the node has seen. */
  private Optional<String> keptNonce(Kept kept, double probability) {
    if (kept.unspentNonce.isPresent() && chance.once(probability)) {
      Optional<String> nonce = kept.unspentNonce;
      kept.unspentNonce = Optional.empty();
      return nonce;
    }
    return any(kept.requests)
        .filter(old -> chance.once(hostility / 8))
        .flatMap(old -> header(old, "-nonce"));
  }

  /** Changes a response that nobody signs. */
  private Answer document(Kept kept, Request request, Answer real) {
    if (real.status() != Head.OK) {
      return real;
    }
    ObjectNode body = StrictJson.object(new String(real.body(), StandardCharsets.UTF_8));
    switch (request.url().getPath()) {
      case "/nonce" -> keptNonce(kept, 0.2).ifPresent(nonce -> body.put("nonce", nonce));
      case "/status" -> hideExtensions(body.at("/node/protocol"));
      default -> body.remove(chance.once(hostility) ? List.of("certificates") : List.of());
    }
    return new Answer(real.head(), Json.bytes(body));
  }

  private void hideExtensions(JsonNode protocol) {
    if (protocol instanceof ArrayNode names) {
      for (int i = names.size() - 1; i >= 0; i--) {
        if (chance.once(hiding)) {
          names.remove(i);
        }
      }
    }
  }

  /** Returns a header of the proof of possession, of an app or of a peer. */
  private static Optional<String> header(Request request, String ending) {
    return Optional.ofNullable(request.headers().get("x-app" + ending))
        .or(() -> Optional.ofNullable(request.headers().get("x-kms" + ending)));
  }

  private static <T> void keep(List<T> list, T newest) {
    list.add(newest);
    if (list.size() > KEPT) {
      list.remove(0);
    }
  }

  private <T> Optional<T> any(List<T> list) {
    return list.isEmpty() ? Optional.empty() : Optional.of(chance.oneOf(list));
  }

  private <T> T either(T one, T other) {
    return chance.once(0.5) ? one : other;
  }
}
