package io.novakms.sync;

import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimRequest;
import io.novakms.message.LargeValue;
import io.novakms.message.LargeValue.Name;
import io.novakms.message.LookupRequest;
import io.novakms.message.ReadRequest;
import io.novakms.message.RepairRequest;
import io.novakms.message.SyncJson;
import io.novakms.model.DoublingDelay;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.AmendingTransport;
import io.novakms.peer.AsyncDeadline;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends a large value to a member only once, whether pushes, claims, lookups or comparisons carry
 * it (protocol, section 7, "References to values"). A message refers to a value that the member
 * probably has, and waits for one that is still in flight. If the receiver lacks a value, the
 * request is repeated, which is as harmless as a message that the network duplicates. Callers and
 * handlers see only whole messages. Thread-safe.
 */
public final class ValueReferences extends AmendingTransport {

  /** The field by which a request says which values its response may refer to. */
  private static final String REFER = "refer_to";

  private static final String ALL = "all";
  private static final String ARRIVING = "arriving";
  private static final String MISSING = "missing_values";

  /** The responses to these have the member's record, which the requester usually has too. */
  private static final Set<String> CLAIMS =
      Set.of(ClaimRequest.CLAIM, ClaimRequest.ACCEPT, ClaimBatch.TYPE, ClaimPageRequest.TYPE);

  /** The responses to these have records that the requester lacks. */
  private static final Set<String> FETCHES =
      Set.of(LookupRequest.TYPE, ReadRequest.TYPE, RepairRequest.TYPE);

  private static final DoublingDelay PAUSE =
      new DoublingDelay(Duration.ofMillis(50), Duration.ofSeconds(1));

  private final LocalValues local;
  private final ValueCopies copies;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final Duration requestTime;

  /** Wraps {@code transport}. A request waits for an arriving value for {@code requestTime}. */
  public ValueReferences(
      PeerTransport transport,
      LocalValues local,
      Scheduler scheduler,
      Ticker ticker,
      Duration requestTime) {
    super(transport);
    this.local = local;
    this.copies = new ValueCopies(ticker);
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.requestTime = requestTime;
  }

  /**
   * Makes {@code request} fail with {@link MissingValueException} instead of fetching a large
   * value.
   */
  public static void forbidFetching(ObjectNode request) {
    request.put(REFER, ALL);
  }

  /** Returns a handler that gives {@code handler} whole requests, and shortens its responses. */
  public SyncHandler around(SyncHandler handler) {
    return request -> {
      JsonNode body = request.inner();
      if (!receive(request.caller(), body, body, request.resources()).isEmpty()) {
        return JsonNodeFactory.instance.objectNode().put("status", MISSING);
      }
      ObjectNode response = handler.answer(request);
      if (body.has(REFER)) {
        boolean refersToAll = ALL.equals(body.get(REFER).stringValue(null));
        LargeValue.in(response, body).stream()
            .filter(value -> refersToAll || copies.isArrivingAt(request.caller(), value.name()))
            .forEach(LargeValue::refer);
      }
      return response;
    };
  }

  /** Replaces the references in a member's message, and returns the values that this node lacks. */
  private List<Name> receive(Wallet from, JsonNode message, JsonNode request, LongConsumer memory) {
    List<LargeValue> values = LargeValue.in(message, request);
    if (values.isEmpty()) {
      return List.of();
    }
    values.forEach(value -> copies.seenAt(from, value.name()));
    if (isClaim(request)) {
      local.keep(values);
    }
    return local.fill(values, memory);
  }

  private static boolean isClaim(JsonNode request) {
    return CLAIMS.contains(SyncJson.type(request));
  }

  @Override
  protected CompletableFuture<JsonNode> exchange(
      Peer peer, ObjectNode body, Function<ObjectNode, CompletableFuture<JsonNode>> send) {
    local.sweep();
    return new Exchange(peer, body, send).run();
  }

  /** One request with its repetitions, which follow each other. */
  private final class Exchange {
    private final Peer peer;
    private final ObjectNode body;
    private final Function<ObjectNode, CompletableFuture<JsonNode>> send;
    private final AsyncDeadline<JsonNode> steps = new AsyncDeadline<>(scheduler);

    /** The large values of the request. */
    private List<Name> carried = List.of();

    /** The values to which the last response referred, and that this node lacks. */
    private List<Name> wanted = List.of();

    private long wantedSince;
    private boolean sendsInFull;
    private boolean wasMissing;
    private int pauses;

    Exchange(Peer peer, ObjectNode body, Function<ObjectNode, CompletableFuture<JsonNode>> send) {
      this.peer = peer;
      this.body = body;
      this.send = send;
    }

    CompletableFuture<JsonNode> run() {
      if (kind(peer) != PeerKind.OURS && !body.has(REFER)) {
        return steps.result(ask(body));
      }
      List<LargeValue> values = LargeValue.in(body, body);
      if (isClaim(body)) {
        local.keep(values);
      }
      carried = values.stream().map(LargeValue::name).toList();
      return steps.result(afterFlightOf(carried, this::attempt).orElseGet(this::attempt));
    }

    /** Runs {@code next} once an exchange that carries one of the values has ended, if one does. */
    private Optional<CompletableFuture<JsonNode>> afterFlightOf(
        List<Name> names, Supplier<CompletableFuture<JsonNode>> next) {
      return copies
          .flight(peer.wallet(), names)
          .map(
              end ->
                  steps
                      .step(() -> end.exceptionally(failure -> null))
                      .thenComposeAsync(ended -> next.get(), scheduler));
    }

    private CompletableFuture<JsonNode> attempt() {
      CompletableFuture<Void> flight = new CompletableFuture<>();
      ObjectNode request =
          carried.isEmpty() ? body.objectNode().setAll(body) : withReferences(flight);
      wanted.forEach(name -> copies.inFlight(peer.wallet(), name, flight, false));
      if (isClaim(body) || FETCHES.contains(SyncJson.type(body))) {
        request.put(REFER, isClaim(body) && wanted.isEmpty() ? ALL : ARRIVING);
      }
      // The flight must end even if sending throws.
      CompletableFuture<JsonNode> response =
          CompletableFuture.completedFuture(request).thenCompose(this::ask);
      return response
          .thenApply(this::lacking)
          .whenComplete((lacking, failure) -> Failures.pass(flight, null, failure))
          .thenCompose(lacking -> next(response.getNow(null), lacking));
    }

    /**
     * Returns a copy of the request, and notes that its other values travel with {@code flight}.
     */
    private ObjectNode withReferences(CompletableFuture<Void> flight) {
      ObjectNode request = body.deepCopy();
      for (LargeValue value : LargeValue.in(request, request)) {
        if (!sendsInFull && copies.mayBeAt(peer.wallet(), value.name())) {
          value.refer();
        } else {
          copies.inFlight(peer.wallet(), value.name(), flight, true);
        }
      }
      return request;
    }

    /** Sends the values that the peer lacks. It waits once for a request that already does so. */
    private CompletableFuture<JsonNode> afterMissingValues() {
      if (wasMissing) {
        return attemptInFull();
      }
      wasMissing = true;
      return afterFlightOf(carried, this::attempt).orElseGet(this::attemptInFull);
    }

    private CompletableFuture<JsonNode> attemptInFull() {
      sendsInFull = true;
      return attempt();
    }

    private CompletableFuture<JsonNode> ask(ObjectNode request) {
      return steps.step(() -> send.apply(request));
    }

    private List<Name> lacking(JsonNode response) {
      return receive(peer.wallet(), response, body, bytes -> {});
    }

    private CompletableFuture<JsonNode> next(JsonNode response, List<Name> lacking) {
      if (MISSING.equals(response.path("status").stringValue(null)) && !sendsInFull) {
        return afterMissingValues();
      }
      if (lacking.isEmpty()) {
        return CompletableFuture.completedFuture(response);
      }
      if (body.has(REFER)) {
        throw new MissingValueException();
      }
      boolean isFirst = wanted.isEmpty();
      if (isFirst) {
        wantedSince = ticker.nanos();
      } else if (ticker.nanos() - wantedSince >= requestTime.toNanos()) {
        throw new PeerException(
            PeerException.Fault.TIMED_OUT, "a value that it is sending has not arrived in time");
      }
      wanted = lacking;
      sendsInFull = false;
      return afterFlightOf(lacking, () -> next(response, lacking(response)))
          .orElseGet(() -> isFirst && isClaim(body) ? attempt() : afterPause(response));
    }

    /** Waits for a value that the peer's own request is bringing. */
    private CompletableFuture<JsonNode> afterPause(JsonNode response) {
      CompletableFuture<Void> paused = steps.step(CompletableFuture::new);
      scheduler.after(PAUSE.after(pauses++), () -> paused.complete(null));
      return paused.thenCompose(
          over ->
              lacking(response).isEmpty()
                  ? CompletableFuture.completedFuture(response)
                  : attempt());
    }
  }
}
