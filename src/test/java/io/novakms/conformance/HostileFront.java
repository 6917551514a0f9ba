package io.novakms.conformance;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Mischief;
import io.novakms.testing.TlsEnd.Node;
import io.novakms.testing.TlsEnd.Told;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A front for all nodes that holds no key. It remembers everything that passes, and withholds,
 * repeats, reorders and recombines it as a seeded generator decides. It plays only a few tricks on
 * each call, so that a client which retries gets a result in time.
 */
final class HostileFront implements Mischief {
  private static final String NONCE = "x-app-nonce";
  private static final String SIGNATURE = "x-app-signature";
  private static final String NEXT_NONCE = "x-kms-next-nonce";
  private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");
  private static final int MAX_TRICKS = 3;

  /** Older parts rarely fit, because a signature covers the time. */
  private static final int RECENT = 4;

  private static final List<Told> REFUSALS =
      List.of(
          refusal(400, "bad_request"),
          refusal(403, "unauthorized"),
          refusal(403, "forbidden"),
          refusal(403, "channel_expired"),
          refusal(404, "not_found"),
          refusal(409, "conflict"),
          refusal(413, "too_large"),
          refusal(429, "rate_limited"),
          refusal(503, "service_unavailable"),
          refusal(503, "not_replicated"),
          refusal(507, "storage_full"));

  private record Request(Node node, Asked asked) {
    String header(String name) {
      return anyCase(asked.headers()).get(name);
    }
  }

  private record Response(String requestSignature, Told told) {}

  private final Random random;
  private final List<Request> requests = new ArrayList<>();
  private final List<Response> responses = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private int tricksLeft;
  private boolean deniesAll;

  HostileFront(Random random) {
    this.random = random;
  }

  /** Decides how to treat the client's next call. */
  synchronized void beginCall() {
    log.clear();
    tricksLeft = random.nextInt(MAX_TRICKS + 1);
    deniesAll = oneIn(10);
  }

  /** Returns what it did during the current call. */
  synchronized String tricks() {
    return log.isEmpty() ? "did nothing" : String.join(", ", log);
  }

  /** Delivers every request that it has seen once more, in any order. */
  synchronized void releaseAll() {
    log.clear();
    log.add("delivered all earlier requests again");
    List<Request> all = new ArrayList<>(requests);
    Collections.shuffle(all, random);
    all.forEach(request -> request.node().ask(request.asked()));
    requests.clear();
  }

  @Override
  public synchronized Told answer(Node node, Asked asked) {
    Request request = new Request(node, asked);
    if (request.header(SIGNATURE) == null) {
      Optional<String> old = asked.target().equals("/nonce") ? oldNonce(node) : Optional.empty();
      Told genuine = node.ask(asked);
      // The response keeps its offer of channels, or the client would simply fall back.
      return old.map(nonce -> StrictJson.object(genuine.body()).put("nonce", nonce))
          .map(body -> new Told(200, JSON, body.toString()))
          .orElse(genuine);
    }
    Told told = respond(request);
    requests.add(request);
    return told == null ? null : withNextNonce(told, node);
  }

  private Told respond(Request request) {
    Optional<Response> twin =
        recent(responses, old -> old.requestSignature().equals(request.header(SIGNATURE)));
    if (twin.isPresent() && twin.get().told().status() != 403) {
      return did("replayed the response to a request with the same signature", twin.get().told());
    }
    if (deniesAll) {
      deliver(request.node(), request.asked());
      return did("delivered the request and answered 403", refusal(403, "forbidden"));
    }
    if (tricksLeft == 0) {
      return deliver(request.node(), request.asked());
    }
    tricksLeft--;
    if (oneIn(3)) {
      recent(requests, old -> true)
          .ifPresent(old -> did("delivered an old request", deliver(old.node(), old.asked())));
    }
    return switch (random.nextInt(5)) {
      case 0 -> did("withheld the request", invented(request, null));
      case 1, 2 -> {
        Told genuine = deliver(request.node(), recombined(request));
        yield oneIn(4) ? invented(request, genuine) : genuine;
      }
      default -> invented(request, deliver(request.node(), request.asked()));
    };
  }

  private Told deliver(Node node, Asked asked) {
    Told told = node.ask(asked);
    responses.add(new Response(new Request(node, asked).header(SIGNATURE), told));
    return told;
  }

  /** Returns the request with parts that are damaged, or taken from an earlier one. */
  private Asked recombined(Request request) {
    Asked now = request.asked();
    Predicate<Request> isOfNode = old -> old.node() == request.node();
    Asked old =
        recent(requests, isOfNode.and(other -> path(other.asked()).equals(path(now))))
            .or(() -> recent(requests, isOfNode))
            .orElse(request)
            .asked();
    return switch (random.nextInt(8)) {
      case 0, 1 -> did("sent an old body", now.withBody(old.body()));
      case 2, 3 ->
          did(
              "sent an old URL and body",
              new Asked(old.method(), old.target(), now.headers(), old.body()));
      case 4 ->
          did("sent an old URL", new Asked(old.method(), old.target(), now.headers(), now.body()));
      case 5 ->
          did("sent old headers", new Asked(now.method(), now.target(), old.headers(), now.body()));
      case 6 ->
          did("cut off the query", new Asked(now.method(), path(now), now.headers(), now.body()));
      default -> did("damaged the body", now.withBody(new byte[] {'{', '}'}));
    };
  }

  /**
   * Returns another response than the node's, or null for none.
   *
   * @param genuine the node's response, or null if the request was withheld
   */
  private Told invented(Request request, Told genuine) {
    Told refusal = REFUSALS.get(random.nextInt(REFUSALS.size()));
    Told old = recent(responses, any -> any.told() != genuine).map(Response::told).orElse(refusal);
    Told head = Objects.requireNonNullElse(genuine, old);
    String own = new String(request.asked().body(), StandardCharsets.UTF_8);
    return switch (random.nextInt(8)) {
      case 0 -> did("closed the connection", null);
      case 1 -> did("replayed an old response", old);
      case 2 -> did("answered with an old body", head.saying(old.status(), old.body()));
      case 3 -> did("changed the status", head.saying(refusal.status(), head.body()));
      case 4 -> did("reflected the request", head.saying(200, own));
      case 5 -> did("answered " + refusal.body(), head.saying(refusal.status(), refusal.body()));
      case 6 -> did("called the nonce stale", refusal(403, "unauthorized"));
      default -> did("answered " + refusal.body(), refusal);
    };
  }

  private Told withNextNonce(Told told, Node node) {
    Map<String, String> headers = anyCase(told.headers());
    oldNonce(node).ifPresent(nonce -> headers.put(NEXT_NONCE, nonce));
    return new Told(told.status(), headers, told.body());
  }

  /** Sometimes returns a nonce that the client has already signed. */
  private Optional<String> oldNonce(Node node) {
    if (tricksLeft == 0 || !oneIn(3)) {
      return Optional.empty();
    }
    tricksLeft--;
    return recent(requests, old -> old.node() == node)
        .map(old -> did("handed out an old nonce", old.header(NONCE)));
  }

  /** Returns one of the last matching items, most often the very last. */
  private <T> Optional<T> recent(List<T> all, Predicate<T> fits) {
    List<T> found = all.stream().filter(fits).toList();
    int age = oneIn(2) ? 0 : random.nextInt(RECENT);
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(found.get(Math.max(0, found.size() - 1 - age)));
  }

  private <T> T did(String trick, T result) {
    log.add(trick);
    return result;
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  private static String path(Asked asked) {
    return asked.target().replaceFirst("\\?.*", "");
  }

  private static Map<String, String> anyCase(Map<String, String> headers) {
    Map<String, String> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    copy.putAll(headers);
    return copy;
  }

  private static Told refusal(int status, String code) {
    return new Told(status, JSON, Stage.words(code));
  }
}
