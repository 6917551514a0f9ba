package io.novakms.caller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.auth.Binding;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ProofOfPossession;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerHttp;
import io.novakms.tee.TeeKeys;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;

/**
 * Calls one node: proves the caller's wallet, seals the request, and accepts only a response that
 * the node signed and sealed for that request. Safe for use by many threads.
 */
public final class NodeCaller {
  private static final String NEXT_NONCE = "X-KMS-Next-Nonce";
  private static final int MAX_KEPT_NONCES = 64;
  private static final int UNIQUE_BYTES = 16;
  private static final Duration RECENT = Duration.ofSeconds(5);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(15);

  private final CallerKind kind;
  private final NodeAddress node;
  private final CallerKeys keys;
  private final Transport transport;
  private final Clock clock;
  private final Ticker ticker;
  private final BlockingDeque<KeptNonce> nonces = new LinkedBlockingDeque<>(MAX_KEPT_NONCES);

  /** A nonce that came with a signed response. */
  private record KeptNonce(String text, long receivedAtNanos) {}

  private NodeCaller(
      CallerKind kind,
      NodeAddress node,
      CallerKeys keys,
      Transport transport,
      Clock clock,
      Ticker ticker) {
    this.clock = clock;
    this.ticker = ticker;
    this.kind = kind;
    this.node = node;
    this.keys = keys;
    this.transport = transport;
  }

  /** Returns a caller of the {@code /kms} routes, with the registered keys of an app's instance. */
  public static NodeCaller asApp(NodeAddress node, CallerKeys keys, Transport transport) {
    return asApp(node, keys, transport, Clock.systemUTC(), System::nanoTime);
  }

  /** As above, with the sources of wall time and of elapsed time. */
  public static NodeCaller asApp(
      NodeAddress node, CallerKeys keys, Transport transport, Clock clock, Ticker ticker) {
    return new NodeCaller(CallerKind.APP, node, keys, transport, clock, ticker);
  }

  /** Returns a caller of the {@code /apps} and {@code /admin} routes, with a person's wallet. */
  public static NodeCaller asPerson(NodeAddress node, WalletKey wallet, Transport transport) {
    CryptoProviders crypto = CryptoProviders.available();
    CallerKeys keys = new CallerKeys(new TeeKeys(wallet, new P384(crypto).generate()), crypto);
    return new NodeCaller(
        CallerKind.PERSON, node, keys, transport, Clock.systemUTC(), System::nanoTime);
  }

  /** Returns the node that is called. */
  public NodeAddress node() {
    return node;
  }

  /** Returns whether the node's page says that it is for development; false if it has no page. */
  boolean isDevelopment() {
    try {
      PeerHttp.Request state = PeerHttp.Request.get(URI.create(node.url() + "/console/state"));
      byte[] body = transport.send(state, PROBE_TIMEOUT).body();
      return ResponseCheck.json(body).at("/vitals/development").asBoolean();
    } catch (CallException e) {
      return false;
    }
  }

  /**
   * Sends a request and returns the plaintext of the response. It may send the request twice, so a
   * caller that must know whether a change happened uses {@link #change}.
   *
   * @param route the encoded path and query
   * @param body the plaintext; empty to send no body
   * @param limit the time for the whole call
   * @throws CallException if the node refuses, or no trustworthy response arrives
   */
  public JsonNode call(String method, String route, Optional<ObjectNode> body, Duration limit) {
    long deadline = ticker.nanos() + limit.toNanos();
    KeptNonce kept = nonces.pollFirst();
    if (kept != null) {
      try {
        return send(method, route, body, kept.text(), deadline);
      } catch (CallException e) {
        // Nonces expire, and a node forgets them when it restarts.
        if (e.status() != 403 || !e.code().equals("unauthorized")) {
          throw e;
        }
      }
    }
    String fresh;
    try {
      fresh = nonce(timeLeft(deadline));
    } catch (CallException e) {
      throw e.beforeSending();
    }
    return send(method, route, body, fresh, deadline);
  }

  /**
   * Sends {@code change} at most once, and only to a node that has just admitted this caller.
   *
   * @throws CallException if the node refuses, or no trustworthy response arrives. {@link
   *     CallException#mayHaveActed} tells whether the change may have happened
   */
  public JsonNode change(Change change, Duration limit) {
    String nonce;
    try {
      nonce = recentNonce().or(() -> probe(change.probe())).orElseGet(() -> nonce(PROBE_TIMEOUT));
    } catch (CallException e) {
      throw e.beforeSending();
    }
    long deadline = ticker.nanos() + limit.toNanos();
    return send(change.method(), change.route(), Optional.of(change.body()), nonce, deadline);
  }

  private Optional<String> recentNonce() {
    return Optional.ofNullable(nonces.peekFirst())
        .filter(kept -> ticker.nanos() - kept.receivedAtNanos() < RECENT.toNanos())
        .filter(nonces::remove)
        .map(KeptNonce::text);
  }

  /** Returns the nonce in the response to {@code read}. A sealed error shows admission, too. */
  private Optional<String> probe(Change.Read read) {
    try {
      call(read.method(), read.route(), read.body(), PROBE_TIMEOUT);
    } catch (CallException e) {
      if (e.sealed().isMissingNode()) {
        throw e;
      }
    }
    return recentNonce();
  }

  /** Fetches a nonce. {@link #call} does this by itself. */
  public String nonce(Duration limit) {
    PeerHttp.Answer response =
        transport.send(PeerHttp.Request.get(URI.create(node.url() + "/nonce")), limit);
    JsonNode body = ResponseCheck.json(response.body());
    if (response.status() != PeerHttp.Head.OK) {
      throw ResponseCheck.nonceFailure(response.status(), body).in(response);
    }
    String nonce = body.path("nonce").asText();
    if (!isNonce(nonce)) {
      throw CallException.untrusted(response.status(), "GET /nonce returned no nonce", null);
    }
    return nonce;
  }

  private JsonNode send(
      String method, String plainRoute, Optional<ObjectNode> body, String nonce, long deadline) {
    // A repeated nonce can give two requests the same signature, but not the same route.
    String route = plainRoute + (plainRoute.contains("?") ? "&r=" : "?r=") + unique();
    Instant now = clock.instant();
    String timestamp = Long.toString(now.getEpochSecond());
    String message = ProofOfPossession.message(kind, nonce, node.wallet(), timestamp);
    ObjectNode bound =
        JsonNodeFactory.instance
            .objectNode()
            .put("method", method)
            .put("route", route)
            .put("at_ms", now.toEpochMilli());
    Map<String, String> headers = new HashMap<>();
    String signature;
    Optional<byte[]> sealed;
    if (kind == CallerKind.PERSON) {
      // This signature covers the body, so the body can't name it, and need not.
      sealed = Optional.of(seal(body.orElseThrow(), bound.put("signer", keys.wallet().address())));
      String path = route.substring(0, route.indexOf('?'));
      signature = keys.sign(message + ProofOfPossession.coveredRequest(path, sealed.get()));
    } else {
      signature = keys.sign(message);
      bound.put("request", Binding.of(method, route, signature).request());
      sealed = body.map(plain -> seal(plain, bound));
      headers.put(kind.walletHeader(), keys.wallet().address());
    }
    headers.put("Accept", "application/json");
    sealed.ifPresent(present -> headers.put("Content-Type", "application/json"));
    headers.put(kind.signatureHeader(), signature);
    headers.put(kind.nonceHeader(), nonce);
    headers.put(kind.timestampHeader(), timestamp);

    PeerHttp.Answer response =
        transport.send(
            new PeerHttp.Request(method, URI.create(node.url() + route), headers, sealed),
            timeLeft(deadline));
    ResponseCheck check =
        new ResponseCheck(node, keys, Binding.of(method, route, signature), signature);
    try {
      return verified(response, check);
    } catch (CallException e) {
      throw e.in(response);
    }
  }

  private JsonNode verified(PeerHttp.Answer response, ResponseCheck check) {
    if (check.isSigned(response)) {
      response
          .head()
          .header(NEXT_NONCE)
          .filter(NodeCaller::isNonce)
          .ifPresent(next -> nonces.offerFirst(new KeptNonce(next, ticker.nanos())));
    }
    return check.content(response);
  }

  private byte[] seal(ObjectNode body, ObjectNode bound) {
    ObjectNode plain = body.objectNode().setAll(body);
    plain.set(Binding.FIELD, bound);
    String envelope = keys.seal(node.publicKey(), plain.toString()).toJson().toString();
    return envelope.getBytes(StandardCharsets.UTF_8);
  }

  private String unique() {
    return Hex.encode(keys.random(UNIQUE_BYTES));
  }

  private static boolean isNonce(String text) {
    return text.matches("[A-Za-z0-9+/=]{1,128}");
  }

  private Duration timeLeft(long deadline) {
    return Duration.ofNanos(Math.max(1, deadline - ticker.nanos()));
  }
}
