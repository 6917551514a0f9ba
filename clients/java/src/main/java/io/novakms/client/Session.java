package io.novakms.client;

import io.novakms.client.Requests.Request;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * The nonces and the channel of one node, and the choice between that channel and envelopes
 * (protocol, section 22). Thread-safe.
 */
final class Session {
  /** How long a busy client uses envelopes before it asks again whether the node has channels. */
  static final Duration FALLBACK = Duration.ofMinutes(5);

  /** With any other nonce, a front could choose the route that a channel's proof is valid for. */
  private static final Pattern NONCE = Pattern.compile("[A-Za-z0-9+/=]{1,128}");

  private final Node node;
  private final Exchanges exchanges;
  private final PostQuantum mode;
  private final Duration fallback;
  private final Nonces nonces = new Nonces();
  private final ReentrantLock opening = new ReentrantLock();
  private final AtomicReference<Channel> channel = new AtomicReference<>();

  /** Null unless the client has fallen back to envelopes. */
  private final AtomicReference<Deadline> envelopesUntil = new AtomicReference<>();

  /**
   * What one request needs.
   *
   * @param channel empty for an envelope
   * @param mayBeStale whether a fresh nonce and channel might succeed if the node refuses these
   * @param isNew whether the node has just opened the channel, which shows that it serves the app
   */
  record Pass(String nonce, Optional<Channel> channel, boolean mayBeStale, boolean isNew) {}

  Session(Node node, Exchanges exchanges, PostQuantum mode, Duration fallback) {
    this.node = node;
    this.exchanges = exchanges;
    this.mode = mode;
    this.fallback = fallback;
  }

  /**
   * Returns a pass, from a kept nonce if there is one.
   *
   * @throws NodeException that did not send the request, if there is no nonce or channel
   */
  Pass next(TimeLimit limit) {
    Optional<Pass> rechecked = recheckIfDue(limit);
    if (rechecked.isPresent()) {
      return rechecked.get();
    }
    Channel open = channel.get();
    Optional<String> kept = nonces.take();
    if (kept.isPresent() && (mode == PostQuantum.OFF || envelopesUntil.get() != null)) {
      return new Pass(kept.get(), Optional.empty(), true, false);
    }
    if (kept.isEmpty() || !NONCE.matcher(kept.get()).matches()) {
      return fresh(limit);
    }
    return open == null || open.renewal().hasPassed()
        ? replace(open, kept.get(), limit)
        : new Pass(kept.get(), Optional.of(open), true, false);
  }

  /**
   * Returns a pass with a new channel, because the node has said that the one of this has ended.
   */
  Pass afterExpiry(Pass expired, TimeLimit limit) {
    expired.channel().ifPresent(ended -> channel.compareAndSet(ended, null));
    return next(limit);
  }

  /** Returns a pass with a nonce from {@code GET /nonce}, which also says which form to use. */
  Pass fresh(TimeLimit limit) {
    JsonNode response = fetchNonce(limit);
    String nonce = response.get("nonce").asString("");
    String processId = response.path("channels").stringValue(null);
    if (mode == PostQuantum.OFF) {
      return new Pass(nonce, Optional.empty(), false, false);
    }
    if (processId == null) {
      fallBack();
      return new Pass(nonce, Optional.empty(), false, false);
    }
    envelopesUntil.set(null);
    Channel open = channel.get();
    return open != null && open.processId().equals(processId) && !open.renewal().hasPassed()
        ? new Pass(checked(nonce), Optional.of(open), true, false)
        : withNewChannel(open, checked(nonce), limit);
  }

  /** Keeps the nonce of a pass that was not used. */
  void giveBack(Pass pass) {
    nonces.keep(pass.nonce());
  }

  /** Makes one exchange, and forgets what the node no longer accepts. */
  JsonNode send(Request request, Pass pass, TimeLimit limit) {
    Optional<Channel> used = pass.channel().filter(open -> Channel.carries(request));
    try {
      return used.isPresent()
          ? exchanges.inChannel(request, used.get(), pass.nonce(), limit, nonces::keep)
          : exchanges.inEnvelope(request, pass.nonce(), limit, nonces::keep);
    } catch (NodeException e) {
      if (isStale(pass, e)) {
        // A node that has restarted knows none of its former nonces and channels.
        nonces.clear();
        used.filter(open -> !e.isProven()).ifPresent(open -> channel.compareAndSet(open, null));
      }
      throw used.isPresent() ? e.withProxyHint() : e;
    }
  }

  /**
   * Returns whether a restart of the node or a change of its front since {@code pass} explains a
   * failure.
   */
  static boolean isStale(Pass pass, NodeException failure) {
    boolean lacksRoute =
        pass.channel().isPresent() && !failure.isProven() && failure.status() == 405;
    return pass.mayBeStale() && (failure.isUnauthorized() || lacksRoute);
  }

  /** Lets one caller ask again, so that one response without channels does not count for ever. */
  private Optional<Pass> recheckIfDue(TimeLimit limit) {
    Deadline until = envelopesUntil.get();
    if (until == null
        || !until.hasPassed()
        || !envelopesUntil.compareAndSet(until, Deadline.in(fallback))) {
      return Optional.empty();
    }
    try {
      return Optional.of(fresh(limit));
    } catch (NodeException e) {
      if (e.status() == 429 && envelopesUntil.get() != null) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Opens a channel with a kept nonce, because a node limits the rate of {@code GET /nonce}. */
  private Pass replace(Channel former, String kept, TimeLimit limit) {
    try {
      return withNewChannel(former, kept, limit);
    } catch (NodeException e) {
      if (!e.isUnauthorized()) {
        throw e;
      }
      nonces.clear();
      return fresh(limit);
    }
  }

  private Pass withNewChannel(Channel former, String nonce, TimeLimit limit) {
    AtomicReference<String> next = new AtomicReference<>("");
    Channel opened;
    lock(limit);
    try {
      Channel latest = channel.get();
      if (latest != null && latest != former) {
        return new Pass(nonce, Optional.of(latest), true, false);
      }
      opened = open(nonce, limit, next).orElse(null);
      channel.set(opened);
      envelopesUntil.set(null);
    } finally {
      opening.unlock();
    }
    if (opened == null) {
      fallBack();
      return new Pass(fetchNonce(limit).get("nonce").asString(""), Optional.empty(), false, false);
    }
    String first =
        NONCE.matcher(next.get()).matches()
            ? next.get()
            : checked(fetchNonce(limit).get("nonce").asString(""));
    return new Pass(first, Optional.of(opened), true, true);
  }

  /** Returns empty if the node lacks the route. */
  private Optional<Channel> open(String nonce, TimeLimit limit, AtomicReference<String> next) {
    try {
      return Optional.of(exchanges.open(nonce, limit, next::set));
    } catch (NodeException e) {
      if (!e.isProven() && (e.status() == 404 || e.status() == 405)) {
        return Optional.empty();
      }
      if (!next.get().isEmpty()) {
        nonces.keep(next.get());
      }
      // An opening has none of the app's input, so another node may accept it.
      boolean isDamaged = e.isProven() && e.status() == 400;
      throw isDamaged
          ? NodeException.noAnswer("it opened no channel: " + e.getMessage(), e, false)
          : e.withProxyHint().beforeRequest();
    }
  }

  /** Waits for another caller's opening, but no longer than for a response. */
  private void lock(TimeLimit limit) {
    try {
      while (!opening.tryLock()) {
        Duration wait = limit.nextWait();
        if (opening.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS)) {
          return;
        }
        if (wait.isZero()) {
          throw NodeException.noAnswer("no channel opened in time", new TimeoutException(), false);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw NodeException.noAnswer("interrupted", e, false);
    }
  }

  private void fallBack() {
    channel.set(null);
    if (mode == PostQuantum.REQUIRE) {
      throw NodeException.withoutChannels();
    }
    envelopesUntil.set(Deadline.in(fallback));
  }

  private JsonNode fetchNonce(TimeLimit limit) {
    try {
      return exchanges.nonce(limit);
    } catch (NodeException e) {
      throw e.beforeRequest();
    }
  }

  private static String checked(String nonce) {
    if (!NONCE.matcher(nonce).matches()) {
      throw NodeException.notBelieved(200, "its nonce is malformed", null).beforeRequest();
    }
    return nonce;
  }
}
