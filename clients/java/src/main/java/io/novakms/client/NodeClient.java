package io.novakms.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.client.Requests.Request;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * One node, asked once: it proves the instance's wallet, seals what it sends, and believes only
 * what the node signed and sealed for this very request (protocol, sections 4 to 6). The nonce for
 * a request comes with the answer to an earlier one; where there is none, or the node does not take
 * it, {@code GET /nonce} is asked, once.
 *
 * <p>Apps use {@link NovaKms}, which asks other nodes, too. This is for tools that need to know
 * what a certain node says. Safe for use by many threads.
 */
public final class NodeClient {
  /** A cheap read that every registered instance may make. */
  static final String ADMISSION_ROUTE = Requests.DATA + "?prefix=nova-kms%2Fadmission&limit=1";

  /** A path that the client derives only to learn about the node. */
  static final String PROBE_PATH = "nova-kms/version";

  private static final int MAX_TIMED_BYTES = 4000;
  private static final int RANDOM_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Node node;
  private final InstanceKeys keys;
  private final Http http;
  private final Clock clock;
  private final Nonces nonces = new Nonces();
  private final AnswerCheck check;
  private final Optional<ClusterKeyPin> pin;
  private final DoubleConsumer onLatency;

  /** Until when the node's last response is taken to show that it serves this instance. */
  private volatile Deadline admittedUntil = Deadline.in(Duration.ZERO);

  /**
   * A client with {@code keys} of {@code node}. If {@code NOVA_KMS_CLIENT_CLUSTER_KEY} is set, the
   * node must have a certificate from that key.
   */
  public NodeClient(Node node, InstanceKeys keys, HttpClient http, Clock clock) {
    this(
        node,
        keys,
        new Http(http),
        clock,
        ClientSettings.ofProcess().pin(Optional.empty()),
        seconds -> {});
  }

  NodeClient(
      Node node,
      InstanceKeys keys,
      Http http,
      Clock clock,
      Optional<String> clusterKey,
      DoubleConsumer onLatency) {
    this.onLatency = onLatency;
    this.pin = clusterKey.map(address -> new ClusterKeyPin(node, address, http));
    this.node = node;
    this.keys = keys;
    this.http = http;
    this.clock = clock;
    this.check = new AnswerCheck(node, keys);
  }

  /** Whom it asks. */
  public Node node() {
    return node;
  }

  /**
   * Sends a request.
   *
   * @param route path and query, encoded
   * @param body in plain; empty to send none
   * @param limit within which all of it ends
   * @return what the answer's envelope holds
   * @throws NodeException with the status and the code that the node answered, or with a code of
   *     that class's own
   */
  public JsonNode call(String method, String route, Optional<ObjectNode> body, Duration limit) {
    return call(
        new Request(method, route, body.map(ObjectNode::deepCopy)), Deadline.in(limit), () -> {});
  }

  /**
   * Checks with a read that the node serves this instance, unless it has just done so. A node can't
   * seal its refusal of an unknown instance, so such a refusal of a write would prove nothing.
   *
   * @throws NodeException if it does not
   */
  void requireAdmission(TimeLimit limit) {
    if (admittedUntil.hasPassed()) {
      requireResponse(new Request("GET", ADMISSION_ROUTE, Optional.empty()), limit);
    }
  }

  /**
   * Returns whether the node derives a key for this instance, which also measures it.
   *
   * @throws NodeException if no genuine response arrives
   */
  boolean serves(TimeLimit limit) {
    return requireResponse(Operation.derive(PROBE_PATH).newRequest(0), limit) == 200;
  }

  /**
   * Returns whether the node can read consistently.
   *
   * @throws NodeException if no genuine response arrives
   */
  boolean reachesMajority(TimeLimit limit) {
    int status = requireResponse(Operation.getConsistent(PROBE_PATH).newRequest(0), limit);
    return status == 200 || status == 404;
  }

  /** Returns the status of the node's genuine response to a read that precedes a call. */
  private int requireResponse(Request read, TimeLimit limit) {
    try {
      call(read, limit, () -> {});
      return 200;
    } catch (NodeException e) {
      if (!e.isWordOf(node)) {
        throw e.beforeRequest();
      }
      return e.status();
    }
  }

  /**
   * Sends one attempt of {@code request}, and updates its {@link Once} members. If the node asks
   * for an attestation, the request is sent once more with one.
   *
   * @param onDoubt runs after each failed attempt that the node may have carried out, or still may
   */
  JsonNode call(Request request, TimeLimit deadline, Runnable onDoubt) {
    pin.ifPresent(pinned -> pinned.require(deadline));
    try {
      return withNonce(request, deadline, onDoubt);
    } catch (NodeException e) {
      if (!e.isProven()
          || !e.code().equals(NodeException.ATTESTATION_REQUIRED)
          || request.body().isEmpty()) {
        throw e;
      }
      // A shallow copy, so that both requests share the state of their Once members.
      ObjectNode body = Json.object().setAll(request.body().get());
      body.set("attestation", attestation().orElseThrow(e::withoutEnclave));
      return withNonce(
          new Request(request.method(), request.route(), Optional.of(body)), deadline, onDoubt);
    }
  }

  private Optional<ObjectNode> attestation() {
    try {
      return keys.attestation()
          .map(
              document ->
                  Json.object()
                      .put("document", Base64.getEncoder().encodeToString(document))
                      .put(
                          "signature",
                          keys.sign("NovaKMS:EnclaveKey:" + TeeKeys.sha256(keys.teePubkey()))));
    } catch (NodeException e) {
      throw e.beforeRequest();
    }
  }

  private JsonNode withNonce(Request request, TimeLimit deadline, Runnable onDoubt) {
    Optional<String> kept = nonces.take();
    if (kept.isPresent()) {
      try {
        return attempt(request, kept.get(), deadline, onDoubt);
      } catch (NodeException e) {
        // A nonce has its time, and a node that restarted knows none of those it gave before.
        if (e.status() != 403 || !e.code().equals("unauthorized")) {
          throw e;
        }
        nonces.clear();
      }
    }
    String fresh;
    try {
      fresh = nonce(deadline);
    } catch (NodeException e) {
      throw e.beforeRequest();
    }
    return attempt(request, fresh, deadline, onDoubt);
  }

  private JsonNode attempt(Request request, String nonce, TimeLimit deadline, Runnable onDoubt) {
    Once once = new Once(request);
    once.beforeAttempt(clock.millis());
    try {
      JsonNode response = send(request, nonce, deadline);
      once.afterAttempt();
      admittedUntil = Deadline.in(Nonces.LIFETIME);
      return response;
    } catch (NodeException e) {
      if (e.isProven() && e.status() == 429) {
        once.rateLimited();
      } else if (e.wasSent()) {
        once.afterAttempt();
      }
      if (e.mayBeDone(node)) {
        onDoubt.run();
      }
      admittedUntil = Deadline.in(e.isWordOf(node) ? Nonces.LIFETIME : Duration.ZERO);
      throw e;
    }
  }

  /**
   * Makes the route unique to one attempt. The signature is not: a front can hand out a nonce
   * twice, and signatures are deterministic.
   */
  private static String unique(String route) {
    byte[] random = new byte[RANDOM_BYTES];
    RANDOM.nextBytes(random);
    return route + (route.contains("?") ? "&r=" : "?r=") + Hex.encode(random);
  }

  /**
   * Returns whether the node recognizes the retries of a write; false if unknown. Every certified
   * node does, whatever its unsigned status says.
   */
  boolean knowsOnce(TimeLimit limit) {
    try {
      return pin.isPresent() || extensions(limit).contains("once");
    } catch (NodeException e) {
      return false;
    }
  }

  /**
   * Returns {@code failure}, unless it is a 400 from a node that is too old for the request's
   * policy. Another node may accept such a request.
   */
  NodeException explain(NodeException failure, Request request, TimeLimit limit) {
    if (failure.status() != 400 || !failure.isWordOf(node)) {
      return failure;
    }
    Set<String> missing = request.extensions();
    try {
      if (!missing.isEmpty()) {
        missing.removeAll(extensions(limit));
      }
    } catch (NodeException unknown) {
      return unknown.beforeRequest();
    }
    return missing.isEmpty() ? failure : NodeException.lacking(missing);
  }

  private Set<String> extensions(TimeLimit limit) {
    return StreamSupport.stream(
            status(http, node.url(), limit).path("protocol").spliterator(), false)
        .map(JsonNode::asText)
        .collect(Collectors.toSet());
  }

  /** Returns what the node at {@code url} says about itself. Nothing proves it. */
  static JsonNode status(Http http, URI url, TimeLimit limit) {
    HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/status")).build();
    Answer answer = new Answer(http.send(request, limit), "GET", "/status", "");
    if (answer.status() != 200) {
      throw answer.refusal(false);
    }
    return answer.error().path("node");
  }

  /** A nonce of {@code GET /nonce}, which {@link #call} fetches for itself. */
  public String nonce(Duration limit) {
    return nonce(Deadline.in(limit));
  }

  private String nonce(TimeLimit limit) {
    URI url = URI.create(node.url() + "/nonce");
    HttpResponse<byte[]> response = http.send(HttpRequest.newBuilder(url).build(), limit);
    Answer answer = new Answer(response, "GET", "/nonce", "");
    if (answer.status() != 200) {
      throw answer.refusal(false);
    }
    try {
      return Json.text(answer.json(), "nonce");
    } catch (IllegalArgumentException e) {
      throw NodeException.notBelieved(200, "the response does not contain a nonce", e);
    }
  }

  private JsonNode send(Request plain, String nonce, TimeLimit deadline) {
    String method = plain.method();
    String route = unique(plain.route());
    Optional<ObjectNode> body = plain.body();
    String timestamp = Long.toString(clock.instant().getEpochSecond());
    String signature =
        keys.sign("NovaKMS:AppAuth:" + nonce + ":" + node.wallet() + ":" + timestamp);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(node.url() + route))
            .header("Accept", "application/json")
            .header("x-app-signature", signature)
            .header("x-app-nonce", nonce)
            .header("x-app-timestamp", timestamp)
            .header("x-app-wallet", keys.wallet());
    if (body.isPresent()) {
      String sealed = sealed(body.get(), method, route, signature).toString();
      request
          .header("Content-Type", "application/json")
          .method(method, HttpRequest.BodyPublishers.ofString(sealed));
    } else {
      request.method(method, HttpRequest.BodyPublishers.noBody());
    }
    HttpRequest built = request.build();
    long start = System.nanoTime();
    HttpResponse<byte[]> response = http.send(built, deadline);
    double seconds = (System.nanoTime() - start) / 1e9;
    Answer answer = new Answer(response, method, route, signature);
    JsonNode content;
    try {
      content = verified(answer);
    } catch (NodeException e) {
      throw e.in(answer.requestId());
    }
    if (plain.isBatch()) {
      for (JsonNode result : content.path("results")) {
        if (result instanceof ObjectNode fields && fields.path("status").asInt() != 200) {
          fields.put(RequestIds.FIELD, answer.requestId());
        }
      }
    }
    long size = built.bodyPublisher().orElseThrow().contentLength() + response.body().length;
    if (size <= MAX_TIMED_BYTES && plain.isLocal()) {
      onLatency.accept(seconds);
    }
    return content;
  }

  private JsonNode verified(Answer answer) {
    boolean isSigned = check.isSigned(answer);
    if (isSigned) {
      answer.header("X-KMS-Next-Nonce").ifPresent(nonces::keep);
    }
    if (answer.status() != 200) {
      throw check.refusal(answer, isSigned);
    }
    return check.open(answer);
  }

  /** The envelope with {@code body}, which a node accepts only with this attempt, and only soon. */
  private ObjectNode sealed(ObjectNode body, String method, String route, String signature) {
    ObjectNode bound = body.deepCopy();
    bound
        .putObject("bound")
        .put("method", method)
        .put("route", route)
        .put("request", AnswerCheck.sha256(signature))
        .put("at_ms", clock.millis());
    return keys.seal(node.teePubkey(), bound.toString()).json();
  }
}
