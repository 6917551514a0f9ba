package io.novakms.caller;

import io.novakms.testing.TlsEnd;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Node;
import io.novakms.testing.TlsEnd.Told;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A front without a key that withholds, repeats, forges and recombines the parts of requests and
 * responses. Its seed decides what happens to each request.
 */
public final class HostileFront implements TlsEnd.Mischief {
  private static final String NEXT_NONCE = "x-kms-next-nonce";
  private static final List<Integer> STATUSES = List.of(400, 403, 403, 403, 404, 409, 500, 507);

  private final Random random;
  private final List<Asked> withheld = new ArrayList<>();
  private final List<Asked> requests = new ArrayList<>();
  private final List<Told> responses = new ArrayList<>();
  private Told lastNonce;
  private Node node;

  /** Creates a front that has seen nothing. */
  public HostileFront(long seed) {
    this.random = new Random(seed);
  }

  @Override
  public synchronized Told answer(Node behind, Asked request) {
    node = behind;
    if (request.target().equals("/nonce")) {
      if (lastNonce == null || random.nextInt(6) != 0) {
        lastNonce = node.ask(request);
      }
      return lastNonce;
    }
    if (request.method().equals("GET") && !request.target().startsWith("/kms")) {
      return node.ask(request);
    }
    requests.add(request);
    Asked other = recent(requests);
    return switch (random.nextInt(18)) {
      case 0 -> withhold(request, forged());
      case 1 -> withhold(request, responses.isEmpty() ? null : recent(responses));
      case 2 -> instead(pass(request), forged());
      case 3 -> instead(pass(request), pass(request));
      case 4 -> withhold(request, pass(withHeadersOf(request, other)));
      case 5 -> withhold(request, pass(withBodyOf(request, other)));
      case 6 -> pass(request).saying(status(), recent(responses).body());
      case 7 -> withUsedNonce(pass(request), request);
      case 8 -> instead(pass(request), null);
      default -> pass(request);
    };
  }

  /** Delivers every request that it has withheld so far. */
  public synchronized void deliverWithheld() {
    withheld.forEach(node::ask);
    withheld.clear();
  }

  private Told pass(Asked request) {
    Told response = node.ask(request);
    responses.add(response);
    return response;
  }

  private Told withhold(Asked request, Told response) {
    withheld.add(request);
    return response;
  }

  private static Told instead(Told dropped, Told response) {
    return response == null ? null : dropped.saying(response.status(), response.body());
  }

  private Told forged() {
    String code = List.of("unauthorized", "forbidden", "conflict").get(random.nextInt(3));
    return new Told(status(), Map.of(), "{\"code\": \"" + code + "\", \"message\": \"forged\"}");
  }

  private int status() {
    return STATUSES.get(random.nextInt(STATUSES.size()));
  }

  private <T> T recent(List<T> seen) {
    return seen.get(Math.max(0, seen.size() - 1 - random.nextInt(4)));
  }

  private static Asked withHeadersOf(Asked request, Asked other) {
    return new Asked(other.method(), other.target(), request.headers(), other.body());
  }

  private static Asked withBodyOf(Asked request, Asked other) {
    return request.method().equals("GET") ? request : request.withBody(other.body());
  }

  /** Offers the nonce of {@code request} for the next request. */
  private static Told withUsedNonce(Told response, Asked request) {
    Map<String, String> headers = new HashMap<>(response.headers());
    headers.keySet().removeIf(NEXT_NONCE::equalsIgnoreCase);
    request.headers().entrySet().stream()
        .filter(header -> header.getKey().matches("(?i).*-nonce"))
        .forEach(header -> headers.put(NEXT_NONCE, header.getValue()));
    return new Told(response.status(), headers, response.body());
  }
}
