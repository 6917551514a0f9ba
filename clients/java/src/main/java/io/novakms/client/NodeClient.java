package io.novakms.client;

import io.novakms.client.Requests.Request;
import io.novakms.client.Session.Pass;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One node, asked once: it proves the instance's wallet, seals what it sends, and believes only
 * what the node signed and sealed for this very request (protocol, sections 4 to 6 and 22). It
 * opens a channel as {@code NOVA_KMS_CLIENT_POST_QUANTUM} says. The nonce for a request comes with
 * the answer to an earlier one; where there is none, or the node does not take it, {@code GET
 * /nonce} is asked, once.
 *
 * <p>Apps use {@link NovaKms}, which asks other nodes, too. This is for tools that need to know
 * what a certain node says. Safe for use by many threads.
 */
public final class NodeClient {
  /** A cheap read that every registered instance may make. */
  static final String ADMISSION_ROUTE = Requests.DATA + "?prefix=nova-kms%2Fadmission&limit=1";

  /** A path that the client derives only to learn about the node. */
  static final String PROBE_PATH = "nova-kms/version";

  /** A node reads a request with this much JSON to its end, even if it then refuses it. */
  private static final int ALWAYS_READ_BYTES = 8 << 20;

  private final Node node;
  private final InstanceKeys keys;
  private final Http http;
  private final Clock clock;
  private final Exchanges exchanges;
  private final Session session;
  private final PostQuantum mode;
  private final Optional<ClusterKeyPin> pin;
  private final Optional<HeldGrant> grant;

  /** Until when the node's last response is taken to show that it serves this instance. */
  private volatile Deadline admittedUntil = Deadline.in(Duration.ZERO);

  /**
   * A client with {@code keys} of {@code node}. If {@code NOVA_KMS_CLIENT_CLUSTER_KEY} is set, the
   * node must have a certificate from that key. {@code NOVA_KMS_CLIENT_GRANT_FILE} applies too.
   */
  public NodeClient(Node node, InstanceKeys keys, HttpClient http, Clock clock) {
    this(
        node,
        keys,
        new Http(http),
        clock,
        ClientSettings.ofProcess().pin(),
        ClientSettings.ofProcess().grant(),
        ClientSettings.ofProcess().postQuantum(Optional.empty()),
        seconds -> {});
  }

  NodeClient(
      Node node,
      InstanceKeys keys,
      Http http,
      Clock clock,
      Optional<String> clusterKey,
      Optional<HeldGrant> grant,
      PostQuantum mode,
      DoubleConsumer onLatency) {
    this.mode = mode;
    this.grant = grant;
    this.pin =
        clusterKey
            .filter(address -> !address.equals(Nodes.PIN_OF_GRANT))
            .<Supplier<String>>map(address -> () -> address)
            .or(() -> grant.map(held -> () -> held.current().clusterKey()))
            .map(address -> new ClusterKeyPin(node, address, http));
    this.node = node;
    this.keys = keys;
    this.http = http;
    this.clock = clock;
    this.exchanges = new Exchanges(node, keys, grant, http, clock, onLatency);
    this.session = new Session(node, exchanges, mode, Session.FALLBACK);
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
   * @throws IllegalArgumentException if channels are required, and can't carry this request
   */
  public JsonNode call(String method, String route, Optional<ObjectNode> body, Duration limit) {
    Request request = new Request(method, route, body.map(ObjectNode::deepCopy));
    if (mode == PostQuantum.REQUIRE && !Channel.carries(request)) {
      throw new IllegalArgumentException(
          "a channel carries only a GET of /kms/data, or a request under /kms/ that has a body and"
              + " no query; for other requests, set NOVA_KMS_CLIENT_POST_QUANTUM=prefer");
    }
    Deadline end = Deadline.in(limit);
    grant.ifPresent(held -> held.renewIfDue(end));
    return call(request, end, () -> {});
  }

  /**
   * Checks with a read or a new channel that the node serves this instance, unless it has just done
   * so. A node can't seal its refusal of an unknown instance, so such a refusal of a write would
   * prove nothing.
   *
   * @throws NodeException if it does not
   */
  void requireAdmission(TimeLimit limit) {
    if (!admittedUntil.hasPassed()) {
      return;
    }
    Pass pass = pass(limit);
    if (pass.isNew()) {
      admittedUntil = Deadline.in(Nonces.LIFETIME);
      session.giveBack(pass);
    } else {
      requireResponse(new Request("GET", ADMISSION_ROUTE, Optional.empty()), pass, limit);
    }
  }

  /**
   * Returns whether the node derives a key for this instance, which also measures it.
   *
   * @throws NodeException if no genuine response arrives
   */
  boolean serves(TimeLimit limit) {
    return requireResponse(
            Operation.derive(PROBE_PATH).newRequest(OptionalInt.of(0)), pass(limit), limit)
        == 200;
  }

  /**
   * Checks with a padded probe that the node accepts huge requests, if {@code request} is one. A
   * node stops reading a body that is far too large, and Java's HTTP client then misses the
   * refusal, which would leave the outcome of a write unknown.
   *
   * @throws NodeException if the probe fails
   */
  void requireRoomFor(Request request, TimeLimit limit) {
    if (request.length() <= ALWAYS_READ_BYTES) {
      return;
    }
    ObjectNode padded =
        Json.object().put("path", PROBE_PATH).put("padding", " ".repeat(ALWAYS_READ_BYTES));
    try {
      Request probe = Operation.post("/kms/derive", padded, Optional.empty());
      withRenewal(probe, pass(limit), limit, () -> {});
    } catch (NodeException e) {
      throw e.beforeRequest();
    }
  }

  /**
   * Returns whether the node can read consistently.
   *
   * @throws NodeException if no genuine response arrives
   */
  boolean reachesMajority(TimeLimit limit) {
    int status =
        requireResponse(
            Operation.getConsistent(PROBE_PATH).newRequest(OptionalInt.of(0)), pass(limit), limit);
    return status == 200 || status == 404;
  }

  /** Returns the status of the node's genuine response to a read that precedes a call. */
  private int requireResponse(Request read, Pass pass, TimeLimit limit) {
    try {
      withRenewal(read, pass, limit, () -> {});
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
    try {
      return withRenewal(request, pass(deadline), deadline, onDoubt);
    } catch (NodeException e) {
      if (!e.isProven()
          || !e.code().equals(NodeException.ATTESTATION_REQUIRED)
          || request.body().isEmpty()) {
        throw e;
      }
      // A shallow copy, so that both requests share the state of their Once members.
      ObjectNode body = Json.object().setAll(request.body().get());
      body.set("attestation", attestation().orElseThrow(e::withoutEnclave));
      Request attested = new Request(request.method(), request.route(), Optional.of(body));
      return withRenewal(attested, pass(deadline), deadline, onDoubt);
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

  private Pass pass(TimeLimit limit) {
    pin.ifPresent(pinned -> pinned.require(limit));
    return session.next(limit);
  }

  /** Sends the request again, once, if the node no longer accepts the nonce or the channel. */
  private JsonNode withRenewal(Request request, Pass pass, TimeLimit deadline, Runnable onDoubt) {
    Pass renewed;
    try {
      return attempt(request, pass, deadline, onDoubt);
    } catch (NodeException e) {
      if (e.isChannelExpired()) {
        renewed = session.afterExpiry(pass, deadline);
      } else if (Session.isStale(pass, e)) {
        renewed = session.fresh(deadline);
      } else {
        throw e;
      }
    }
    try {
      return attempt(request, renewed, deadline, onDoubt);
    } catch (NodeException e) {
      throw e.isChannelExpired()
          ? NodeException.noAnswer("it says that a new channel has expired", e, false)
          : e;
    }
  }

  private JsonNode attempt(Request request, Pass pass, TimeLimit deadline, Runnable onDoubt) {
    Once once = new Once(request);
    once.beforeAttempt(clock.millis());
    try {
      JsonNode response = session.send(request, pass, deadline);
      once.afterAttempt();
      admittedUntil = Deadline.in(Nonces.LIFETIME);
      return response;
    } catch (NodeException e) {
      if ((e.isProven() && e.status() == 429) || e.isChannelExpired()) {
        once.hadNoEffect();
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

  private Set<String> extensions(TimeLimit limit) {
    return StreamSupport.stream(
            status(http, node.url(), limit).path("protocol").spliterator(), false)
        .map(Json::asText)
        .collect(Collectors.toSet());
  }

  /** Returns what the node at {@code url} says about itself. Nothing proves it. */
  static JsonNode status(Http http, URI url, TimeLimit limit) {
    HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/status")).build();
    Answer answer = new Answer(http.send(request, limit), "/status");
    if (answer.status() != 200) {
      throw answer.refusal(false);
    }
    return answer.error().path("node");
  }

  /** A nonce of {@code GET /nonce}, which {@link #call} fetches for itself. */
  public String nonce(Duration limit) {
    return exchanges.nonce(Deadline.in(limit)).get("nonce").asString("");
  }
}
