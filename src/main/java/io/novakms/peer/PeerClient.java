package io.novakms.peer;

import io.novakms.auth.Binding;
import io.novakms.auth.ProofOfPossession;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.SyncMac;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerProof.Signed;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import io.novakms.tee.PackedBodies;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@link PeerTransport} of a node: signed, sealed HTTP (protocol, sections 4, 5 and 7). Does
 * not interpret bodies, and never sees a secret. Safe for use by many threads.
 */
public final class PeerClient implements PeerTransport {

  private static final int MAX_STATUS_BYTES = 256 * 1024;
  private static final int MAX_NONCE_BYTES = 4 * 1024;
  private static final int MAX_ERROR_BYTES = 64 * 1024;
  private static final int FORBIDDEN = 403;

  // What every JVM can allocate.
  private static final int LONGEST_ARRAY = Integer.MAX_VALUE - 8;

  private final PeerHttp http;
  private final Envelopes envelopes;
  private final PeerProof proof;
  private final NextNonces nonces;
  private final Limits limits;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final PeerClocks clocks;

  private final PeerKinds kinds = new PeerKinds();
  private final SecretHolders holders = new SecretHolders();

  private final PeerAnswers answers;
  private final Transfers transfers;

  /**
   * The limits on a peer.
   *
   * @param requestTime {@code PEER_REQUEST_TIMEOUT_SECONDS}: of one HTTP request with short bodies
   * @param maxAnswerBytes {@code MAX_SYNC_PAYLOAD_BYTES}: of the body of an answer of {@code /sync}
   * @param nonceTtl how long a nonce that came with an answer is kept
   */
  public record Limits(Duration requestTime, int maxAnswerBytes, Duration nonceTtl) {
    /**
     * The limits that the settings give. A nonce is kept for three quarters of the time that it
     * would be valid here; another node's setting may differ, and a refused nonce is replaced.
     */
    public static Limits of(KmsConfig.Peers peers, KmsConfig.Sync sync, KmsConfig.Auth auth) {
      return new Limits(
          peers.requestTimeout(),
          (int) Math.min(sync.maxPayloadBytes(), LONGEST_ARRAY),
          auth.popTimeout().multipliedBy(3).dividedBy(4));
    }
  }

  /** A request that is ready to be sent, and the proof in it that its answer has to refer to. */
  private record Prepared(PeerHttp.Request request, Signed signed) {}

  /**
   * A client of every peer.
   *
   * @param http carries requests
   * @param proof signs them, and verifies the answers' signatures
   * @param envelopes seals requests and opens answers
   * @param limits the limits on a peer
   * @param scheduler signs and seals, and counts the time; the threads of {@code http} open
   * @param ticker measures the age of kept nonces
   * @param clocks receives the peers' times
   */
  public PeerClient(
      PeerHttp http,
      PeerProof proof,
      Envelopes envelopes,
      Limits limits,
      Scheduler scheduler,
      Ticker ticker,
      PeerClocks clocks) {
    this.http = http;
    this.proof = proof;
    this.envelopes = envelopes;
    this.limits = limits;
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.clocks = clocks;
    this.answers = new PeerAnswers(envelopes, kinds);
    this.transfers = new Transfers(ticker);
    this.nonces = new NextNonces(limits.nonceTtl(), ticker);
  }

  @Override
  public CompletableFuture<PeerStatus> status(Peer peer) {
    if (peer.fault().isPresent()) {
      return CompletableFuture.failedFuture(peer.unusable());
    }
    long asked = ticker.nanos();
    AsyncDeadline<PeerStatus> steps = new AsyncDeadline<>(scheduler);
    return steps.result(
        get(steps, peer, "/status", MAX_STATUS_BYTES)
            .thenApply(answer -> status(peer, answer, asked)));
  }

  @Override
  public List<JsonNode> longTransfers() {
    return transfers.longRequests();
  }

  @Override
  public Optional<Duration> sinceLongTransfer() {
    return transfers.sinceLong();
  }

  /** Returns the members that have proved that they hold the master secret. */
  public SecretHolders holders() {
    return holders;
  }

  /** Returns the kinds of the peers. */
  public PeerKinds kinds() {
    return kinds;
  }

  @Override
  public PeerKind kind(Peer peer) {
    return kinds.of(peer);
  }

  @Override
  public CompletableFuture<Boolean> confirmsRemoval(Peer peer, long block) {
    if (peer.fault().isPresent()) {
      return CompletableFuture.failedFuture(peer.unusable());
    }
    String nonce = proof.unique();
    String statement = ProofOfPossession.removalMessage(nonce, block);
    String path = "/identity?nonce=" + nonce + "&after_block=" + block;
    return get(new AsyncDeadline<>(scheduler), peer, path, MAX_STATUS_BYTES)
        .thenApply(answer -> PeerJson.object(answer.okBody()).path("signature").asString(""))
        .thenApply(signature -> proof.isBy(peer.wallet(), statement, signature));
  }

  /**
   * As in {@link PeerTransport}. Uses the nonce that came with the peer's last answer where there
   * is one, and asks for another where that one is refused.
   */
  @Override
  public CompletableFuture<JsonNode> sync(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return new Exchange(peer, signature -> body, mac, scheduler).run(deadline);
  }

  @Override
  public CompletableFuture<JsonNode> syncProven(
      Peer peer, Function<String, ObjectNode> body, Duration deadline) {
    return new Exchange(peer, body, Optional.empty(), scheduler).run(deadline);
  }

  @Override
  public CompletableFuture<JsonNode> syncFromWorker(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return new Exchange(peer, signature -> body, mac, Runnable::run).run(deadline);
  }

  private PeerStatus status(Peer peer, PeerHttp.Answer answer, long asked) {
    try {
      PeerStatus status = PeerStatus.of(PeerJson.object(answer.okBody()));
      if (status.wallet().filter(wallet -> !wallet.equals(peer.wallet())).isPresent()) {
        throw new PeerException(Fault.UNTRUSTED, "another node answers at its URL");
      }

      clocks.note(peer.wallet(), answer.head().header("date"), asked);
      return answer.roundTrip().map(status::withRoundTrip).orElse(status);
    } catch (IllegalArgumentException e) {
      throw new PeerException(Fault.GARBLED, "its answer is not a status")
          .withStatus(answer.status());
    } catch (PeerException e) {
      throw e.withStatus(answer.status());
    }
  }

  private CompletableFuture<PeerHttp.Answer> get(
      AsyncDeadline<?> steps, Peer peer, String path, int maxBytes) {
    PeerHttp.Request request = PeerHttp.Request.get(url(peer, path));
    return steps.step(() -> http.send(request, limits.requestTime(), head -> maxBytes));
  }

  private static URI url(Peer peer, String path) {
    return URI.create(peer.url() + path);
  }

  /** One {@code POST /sync}, from the nonce to the opened answer. */
  private final class Exchange {
    private final Peer peer;
    private final Function<String, ObjectNode> body;
    private final Optional<SyncMac> mac;
    private final Executor sealer;
    private final AsyncDeadline<JsonNode> steps = new AsyncDeadline<>(scheduler);
    private final Transfers.Transfer transfer = transfers.begin();

    /** {@code sealer} signs and seals the request. */
    Exchange(Peer peer, Function<String, ObjectNode> body, Optional<SyncMac> mac, Executor sealer) {
      this.peer = peer;
      this.body = body;
      this.mac = mac;
      this.sealer = sealer;
    }

    CompletableFuture<JsonNode> run(Duration deadline) {
      if (peer.fault().isPresent()) {
        return CompletableFuture.failedFuture(peer.unusable());
      }
      CompletableFuture<JsonNode> answer =
          nonces
              .take(peer.wallet())
              .map(kept -> post(kept).exceptionallyCompose(this::afterKeptNonce))
              .orElseGet(this::withFreshNonce);
      return steps.result(
          answer.whenComplete((json, failure) -> transfer.end(failure == null)),
          () -> deadline.plus(transfer.earned()),
          () -> new PeerException(Fault.TIMED_OUT, "it gave no answer before the deadline"));
    }

    /**
     * The peer may have forgotten a kept nonce; a 403 for another reason comes again at the retry.
     */
    private CompletableFuture<JsonNode> afterKeptNonce(Throwable failure) {
      boolean refused =
          Failures.cause(failure) instanceof PeerException e
              && e.fault() == Fault.REFUSED
              && e.status().getAsInt() == FORBIDDEN;
      if (!refused) {
        return CompletableFuture.failedFuture(failure);
      }
      nonces.forget(peer.wallet());
      return withFreshNonce();
    }

    private CompletableFuture<JsonNode> withFreshNonce() {
      return get(steps, peer, "/nonce", MAX_NONCE_BYTES)
          .thenApply(PeerClient::nonce)
          .thenCompose(this::post);
    }

    private CompletableFuture<JsonNode> post(String nonce) {
      return steps
          .step(() -> CompletableFuture.supplyAsync(() -> prepare(nonce), sealer))
          .thenCompose(this::send);
    }

    private Prepared prepare(String nonce) {
      Signed signed = proof.sign(peer.wallet(), nonce);
      ObjectNode sent = bound(body.apply(signed.signature()), signed);
      transfer.sends(sent);
      ObjectNode envelope =
          mac.isPresent() && envelopes.canPack() && kinds.of(peer) == PeerKind.OURS
              ? envelopes.sealPacked(
                  peer.publicKey(), sent.put(PackedBodies.ACCEPTED, true), Envelope.FIELD)
              : envelopes.seal(peer.publicKey(), sent, Envelope.FIELD);

      Map<String, String> headers = new HashMap<>(signed.headers());
      headers.put("accept", "application/json");
      headers.put("content-type", "application/json");
      mac.ifPresent(key -> headers.put("x-sync-signature", key.sign(envelope)));
      Optional<byte[]> bytes = Optional.of(CanonicalJson.encode(envelope));
      return new Prepared(new PeerHttp.Request(url(peer, signed.route()), headers, bytes), signed);
    }

    /** {@code body}, with what it belongs to. */
    private static ObjectNode bound(ObjectNode body, Signed signed) {
      ObjectNode bound = JsonNodeFactory.instance.objectNode();
      bound.setAll(body);
      ObjectNode binding = signed.binding().ofPeerRequest(signed.at().toEpochMilli());
      return bound.set(Binding.FIELD, binding.put(ProtocolNumber.FIELD, ProtocolNumber.CURRENT));
    }

    private CompletableFuture<JsonNode> send(Prepared prepared) {
      long asked = ticker.nanos();
      return steps.step(() -> carry(prepared)).thenApply(answer -> read(answer, prepared, asked));
    }

    private CompletableFuture<PeerHttp.Answer> carry(Prepared prepared) {
      Duration time = limits.requestTime();
      Duration longest = time.plus(Transfers.MAX_EXTENSION);
      ToIntFunction<PeerHttp.Head> limit = head -> bytesToRead(head, prepared.signed());
      AsyncDeadline<PeerHttp.Answer> request = new AsyncDeadline<>(scheduler);
      return request.result(
          request.step(() -> http.send(prepared.request(), longest, limit, transfer::moved)),
          () -> time.plus(transfer.earned()),
          () -> new PeerException(Fault.TIMED_OUT, "it gave no complete answer in time"));
    }

    private JsonNode read(PeerHttp.Answer answer, Prepared prepared, long asked) {
      JsonNode opened = answers.read(peer, answer, prepared.signed(), mac.isPresent());
      if (mac.isPresent() && isOfHolder(opened, mac.get(), prepared.signed())) {
        clocks.noteBound(peer.wallet(), opened, asked);
      }
      return opened;
    }

    private boolean isOfHolder(JsonNode opened, SyncMac key, Signed request) {
      if (!holders.contains(peer, key)
          && HolderStatement.isProven(opened, key, peer.wallet(), request.signature())) {
        holders.add(peer, key);
      }
      return holders.contains(peer, key);
    }

    /**
     * Judges an answer by its head, before a byte of its body is kept: an answer that the peer did
     * not sign takes no memory of this node.
     */
    private int bytesToRead(PeerHttp.Head head, Signed request) {
      boolean isProven = proof.isAnswered(request, head);
      if (isProven) {
        head.header("x-kms-next-nonce").ifPresent(nonce -> nonces.keep(peer.wallet(), nonce));
      }
      if (head.status() != PeerHttp.Head.OK) {
        return MAX_ERROR_BYTES;
      }
      if (!isProven) {
        throw new PeerException(
            Fault.UNTRUSTED, "its answer is not signed by its registered wallet for this request");
      }
      return limits.maxAnswerBytes();
    }
  }

  private static String nonce(PeerHttp.Answer answer) {
    String nonce = PeerJson.object(answer.okBody()).path("nonce").asString("");
    if (!NextNonces.isNonce(nonce)) {
      throw new PeerException(Fault.GARBLED, "its nonce is not Base64 of 16 bytes");
    }
    return nonce;
  }
}
