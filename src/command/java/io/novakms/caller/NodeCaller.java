package io.novakms.caller;

import io.novakms.auth.Binding;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.ProofOfPossession;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384;
import io.novakms.crypto.WalletKey;
import io.novakms.grant.GrantToken;
import io.novakms.model.Hex;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerHttp;
import io.novakms.tee.TeeKeys;
import io.novakms.tool.ChannelUse;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Calls one node: proves the caller's wallet, seals the request, and accepts only a response that
 * the node sealed for that request. It uses envelopes, unless {@link #withChannels} made it. Safe
 * for use by many threads.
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
  private final ChannelChoice channels;
  private final BlockingDeque<KeptNonce> nonces = new LinkedBlockingDeque<>(MAX_KEPT_NONCES);

  /** A nonce that came with a signed response. */
  private record KeptNonce(String text, long receivedAtNanos) {}

  private NodeCaller(
      CallerKind kind,
      NodeAddress node,
      CallerKeys keys,
      Transport transport,
      Clock clock,
      Ticker ticker,
      ChannelUse use) {
    this.channels = new ChannelChoice(use, ticker);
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
    return new NodeCaller(CallerKind.APP, node, keys, transport, clock, ticker, ChannelUse.OFF);
  }

  /** Returns a caller of the {@code /apps} and {@code /admin} routes, with a person's wallet. */
  public static NodeCaller asPerson(NodeAddress node, WalletKey wallet, Transport transport) {
    CryptoProviders crypto = CryptoProviders.available();
    CallerKeys keys = new CallerKeys(new TeeKeys(wallet, new P384(crypto).generate()), crypto);
    return new NodeCaller(
        CallerKind.PERSON,
        node,
        keys,
        transport,
        Clock.systemUTC(),
        System::nanoTime,
        ChannelUse.OFF);
  }

  /** Returns a new caller that uses channels as {@code use} says, except under {@code /admin}. */
  public NodeCaller withChannels(ChannelUse use) {
    return new NodeCaller(kind, node, keys, transport, clock, ticker, use);
  }

  /** Returns the node that is called. */
  public NodeAddress node() {
    return node;
  }

  CallerKeys keys() {
    return keys;
  }

  /** Returns whether the node's page says that it is for development; false if it has no page. */
  boolean isDevelopment() {
    try {
      byte[] body = transport.get(node.url(), "/console/state", PROBE_TIMEOUT).body();
      return ResponseCheck.json(body).at("/vitals/development").asBoolean(false);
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
    if (kept != null && !channels.isDueToAskAgain()) {
      try {
        return send(method, route, body, kept.text(), deadline);
      } catch (CallException e) {
        // Nonces expire, and a node forgets them when it restarts.
        if (!mayBeStale(e)) {
          throw e;
        }
      }
    }
    String fresh = beforeSending(() -> nonce(timeLeft(deadline)));
    return send(method, route, body, fresh, deadline);
  }

  /** A front that begins to refuse channels answers a read in one with 405. */
  private static boolean mayBeStale(CallException failure) {
    return failure.status() == 403 && failure.code().equals("unauthorized")
        || failure.status() == 405;
  }

  /**
   * Sends {@code change} at most once, and only to a node that has just admitted this caller.
   *
   * @throws CallException if the node refuses, or no trustworthy response arrives. {@link
   *     CallException#mayHaveActed} tells whether the change may have happened
   */
  public JsonNode change(Change change, Duration limit) {
    // A grant may allow a change and no read, but every grant allows this probe.
    Change.Read read = keys.grant().isPresent() ? Change.Read.version() : change.probe();
    String nonce =
        beforeSending(
            () -> recentNonce().or(() -> probe(read)).orElseGet(() -> nonce(PROBE_TIMEOUT)));
    long deadline = ticker.nanos() + limit.toNanos();
    return send(change.method(), change.route(), Optional.of(change.body()), nonce, deadline);
  }

  private Optional<String> recentNonce() {
    return Optional.ofNullable(nonces.pollFirst())
        .filter(kept -> ticker.nanos() - kept.receivedAtNanos() < RECENT.toNanos())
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
    PeerHttp.Answer response = transport.get(node.url(), "/nonce", limit);
    JsonNode body = ResponseCheck.json(response.body());
    if (response.status() != PeerHttp.Head.OK) {
      throw ResponseCheck.nonceFailure(response.status(), body).in(response);
    }
    String nonce = body.path("nonce").asString("");
    if (!isNonce(nonce)) {
      throw CallException.untrusted(response.status(), "GET /nonce returned no nonce", null);
    }
    channels.offered(body.path("channels").asString(""));
    return nonce;
  }

  private JsonNode send(
      String method, String route, Optional<ObjectNode> body, String nonce, long deadline) {
    try {
      return sendOnce(method, route, body, nonce, deadline);
    } catch (CallException e) {
      if (e.sealed().isMissingNode() || !e.code().equals(ChannelRoute.EXPIRED)) {
        throw e;
      }
      // The sealed refusal proves that nothing was executed.
      return sendOnce(method, route, body, nextNonce(deadline), deadline);
    }
  }

  private JsonNode sendOnce(
      String method, String route, Optional<ObjectNode> body, String nonce, long deadline) {
    Optional<CallerChannel> channel;
    String unused = nonce;
    try {
      Optional<String> opening =
          channels.openingFor(route).map(path -> kind == CallerKind.APP ? "/kms/channel" : path);
      channel = opening.flatMap(path -> channels.usable());
      if (opening.isPresent() && channel.isEmpty()) {
        channel = open(opening.get(), nonce, deadline);
        unused = nextNonce(deadline);
        if (channel.isEmpty()) {
          channels.withdrawn();
          channels.requireEnvelopesAllowed();
        }
      }
    } catch (CallException e) {
      throw e.beforeSending();
    }
    if (channel.isEmpty()) {
      return exchange(inEnvelope(method, route, body, unused), deadline);
    }
    try {
      return exchange(
          channel.get().request(method, route, body, unused, clock.instant()), deadline);
    } catch (CallException e) {
      if (e.sealed().isMissingNode() ? mayBeStale(e) : e.code().equals(ChannelRoute.EXPIRED)) {
        channels.drop(channel.get());
      }
      throw e;
    }
  }

  /** Opens a channel; empty if the node or its front does not know the route. */
  private Optional<CallerChannel> open(String path, String nonce, long deadline) {
    try {
      CallerChannel channel =
          CallerChannel.open(
              node, keys, path, nonce, clock.instant(), request -> exchange(request, deadline));
      channels.opened(channel);
      return Optional.of(channel);
    } catch (CallException e) {
      if (e.sealed().isMissingNode() && (e.status() == 404 || e.status() == 405)) {
        return Optional.empty();
      }
      if (e.status() == 400) {
        // The opening was damaged on the way to this node. That says nothing about the call.
        throw CallException.untrusted(400, "the channel could not be opened: " + e.said(), e);
      }
      throw e;
    }
  }

  /** Returns the nonce of the response that has just arrived, or else a fresh one. */
  private String nextNonce(long deadline) {
    return beforeSending(() -> recentNonce().orElseGet(() -> nonce(timeLeft(deadline))));
  }

  /** Returns the nonce that {@code step} obtains. If that fails, the request has not been sent. */
  private static String beforeSending(Supplier<String> step) {
    try {
      return step.get();
    } catch (CallException e) {
      throw e.beforeSending();
    }
  }

  private SignedRequest inEnvelope(
      String method, String plainRoute, Optional<ObjectNode> body, String nonce) {
    // A repeated nonce can give two requests the same signature, but not the same route.
    String route = plainRoute + (plainRoute.contains("?") ? "&r=" : "?r=") + unique();
    Instant now = clock.instant();
    String timestamp = Long.toString(now.getEpochSecond());
    String message = ProofOfPossession.message(kind, nonce, node.wallet(), timestamp);
    ObjectNode bound = JsonNodeFactory.instance.objectNode().put("method", method);
    bound.put("route", route).put("at_ms", now.toEpochMilli());

    String signature;
    Optional<byte[]> sealed;
    if (kind == CallerKind.PERSON) {
      // This signature covers the body, so the body can't name it, and need not.
      sealed = Optional.of(seal(body.orElseThrow(), bound.put("signer", keys.wallet().address())));
      String path = route.substring(0, route.indexOf('?'));
      signature = keys.sign(message + ProofOfPossession.coveredRequest(path, sealed.get()));
    } else {
      signature = keys.prove(message);
      bound.put("request", Binding.of(method, route, signature).request());
      sealed = body.map(plain -> seal(plain, bound));
    }
    return new SignedRequest(method, route, nonce, timestamp, signature, sealed, Optional.empty());
  }

  private JsonNode exchange(SignedRequest request, long deadline) {
    Map<String, String> headers = new HashMap<>();
    if (kind == CallerKind.APP) {
      headers.put(kind.walletHeader(), keys.wallet().address());
    }
    keys.grant().ifPresent(token -> headers.put(GrantToken.HEADER, token.text()));
    headers.put("Accept", "application/json");
    request.body().ifPresent(present -> headers.put("Content-Type", "application/json"));
    headers.put(kind.signatureHeader(), request.signature());
    headers.put(kind.nonceHeader(), request.nonce());
    headers.put(kind.timestampHeader(), request.timestamp());

    URI url = URI.create(node.url() + request.route());
    PeerHttp.Request http = new PeerHttp.Request(request.method(), url, headers, request.body());
    PeerHttp.Answer response = transport.send(http, timeLeft(deadline));
    ResponseCheck check = new ResponseCheck(node, keys, request);
    try {
      return request.channel().isPresent() ? opened(response, check) : verified(response, check);
    } catch (CallException e) {
      throw e.in(response);
    }
  }

  private JsonNode verified(PeerHttp.Answer response, ResponseCheck check) {
    if (check.isSigned(response)) {
      keepNextNonce(response);
    }
    return check.content(response);
  }

  /** In a channel, a body that opens takes the place of the signature. */
  private JsonNode opened(PeerHttp.Answer response, ResponseCheck check) {
    try {
      JsonNode content = check.content(response);
      keepNextNonce(response);
      return content;
    } catch (CallException e) {
      if (!e.sealed().isMissingNode()) {
        keepNextNonce(response);
      }
      throw e;
    }
  }

  private void keepNextNonce(PeerHttp.Answer response) {
    response
        .head()
        .header(NEXT_NONCE)
        .filter(NodeCaller::isNonce)
        .ifPresent(next -> nonces.offerFirst(new KeptNonce(next, ticker.nanos())));
  }

  private byte[] seal(ObjectNode body, ObjectNode bound) {
    return keys.seal(node.publicKey(), body.objectNode().setAll(body).set(Binding.FIELD, bound));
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
