package io.novakms.sync.read;

import io.novakms.crypto.SyncMac;
import io.novakms.diagnostics.LogContext;
import io.novakms.message.ReadRequest;
import io.novakms.message.ReadResponse;
import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.Change;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.OwnCopies.Offer;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;

/**
 * Carries the questions of all reads to one member. Questions that arrive while a message is in
 * flight share the next one. Thread-safe; no lock is held while it sends.
 */
final class MemberLink {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");
  private static final int MAX_MESSAGE_BYTES = 64 << 10;
  private static final int BAD_REQUEST = 400;
  private static final long TIMER_TOLERANCE_NANOS = Duration.ofMillis(1).toNanos();

  final MemberPace pace;

  private final ReadParts node;
  private final Wallet member;

  // Guarded by the lock of this object.
  private final Deque<Waiting> small = new ArrayDeque<>();
  private final Deque<Waiting> bulk = new ArrayDeque<>();
  private boolean isBulkInFlight;
  private OptionalLong timerDueAt = OptionalLong.empty();

  /** A question of {@code poll}, whose thread passes the answer to {@code reply}. */
  record Waiting(Poll poll, Ask ask, BiConsumer<ReadResponse.Answer, List<Offer>> reply) {}

  /** The questions of one message. Equal ones are sent once. */
  private record Message(Map<ReadRequest.Question, List<Waiting>> questions, boolean isBulk) {
    List<Waiting> all() {
      return questions.values().stream().flatMap(List::stream).toList();
    }
  }

  MemberLink(ReadParts node, Wallet member) {
    this.node = node;
    this.member = member;
    this.pace = new MemberPace(node.context().ticker(), () -> node.lastProbe().apply(member));
  }

  /** Sends {@code questions} as soon as the member's pace allows. */
  void ask(List<Waiting> questions) {
    if (pace.isSilent()) {
      // One message finds out whether it is back, and further reads need not wait for that.
      fail(questions);
      return;
    }
    synchronized (this) {
      questions.forEach(one -> (one.ask().isBulk() ? bulk : small).add(one));
    }
    sendDue();
  }

  private void sendDue() {
    for (Optional<Message> next = nextSmall(); next.isPresent(); next = nextSmall()) {
      send(next.get());
    }
    nextBulk().ifPresent(this::send);
  }

  private synchronized Optional<Message> nextSmall() {
    small.removeIf(one -> one.poll().isOver());
    Optional<Duration> pause =
        small.isEmpty()
            ? Optional.empty()
            : pace.untilNextMessage(small.size() >= ReadRequest.MAX_QUESTIONS);
    if (pause.filter(Duration::isZero).isPresent()) {
      Message message = take(small, MAX_MESSAGE_BYTES, false);
      pace.sent(message.all().stream().map(Waiting::poll).distinct().count());
      return Optional.of(message);
    }
    pause.ifPresent(this::setTimer);
    return Optional.empty();
  }

  /** A response shortens the pause, so a timer that is already set may be too late. */
  private void setTimer(Duration pause) {
    long dueAt = node.nanos() + pause.toNanos();
    if (timerDueAt.isEmpty() || timerDueAt.getAsLong() - dueAt > TIMER_TOLERANCE_NANOS) {
      timerDueAt = OptionalLong.of(dueAt);
      node.context().scheduler().after(pause, () -> afterPause(dueAt));
    }
  }

  private void afterPause(long dueAt) {
    synchronized (this) {
      if (timerDueAt.equals(OptionalLong.of(dueAt))) {
        timerDueAt = OptionalLong.empty();
      }
    }
    sendDue();
  }

  private synchronized Optional<Message> nextBulk() {
    bulk.removeIf(one -> one.poll().isOver());
    if (isBulkInFlight || bulk.isEmpty()) {
      return Optional.empty();
    }
    isBulkInFlight = true;
    return Optional.of(take(bulk, Ask.MAX_BULK_BYTES, true));
  }

  private static Message take(Deque<Waiting> queue, int maxBytes, boolean isBulk) {
    Map<ReadRequest.Question, List<Waiting>> questions = new LinkedHashMap<>();
    VerifiedSecret secret = queue.element().poll().secret();
    long bytes = 0;
    for (Iterator<Waiting> all = queue.iterator(); all.hasNext(); ) {
      Waiting one = all.next();
      boolean isNew = !questions.containsKey(one.ask().question());
      boolean fits =
          questions.size() < ReadRequest.MAX_QUESTIONS && bytes + one.ask().bytes() <= maxBytes;
      if ((!isNew || fits || questions.isEmpty())
          && one.poll().secret().hash().equals(secret.hash())) {
        questions.computeIfAbsent(one.ask().question(), none -> new ArrayList<>()).add(one);
        bytes += isNew ? one.ask().bytes() : 0;
        all.remove();
      }
    }
    return new Message(questions, isBulk);
  }

  private void send(Message message) {
    SyncContext context = node.context();
    long sentAt = node.nanos();
    List<Waiting> all = message.all();
    VerifiedSecret secret = all.get(0).poll().secret();
    Optional<Peer> peer = node.peers().get().peer(member);
    ReadRequest request =
        new ReadRequest(
            context.catchUp().own(), List.copyOf(message.questions().keySet()), brought(all));
    node.listener().asked(request.questions().size());
    CompletableFuture.completedFuture(peer)
        .thenCompose(known -> carry(known.orElseThrow(), request, secret, message.isBulk()))
        .exceptionallyCompose(failure -> afterRefusal(peer, failure))
        .thenApply(json -> ReadResponse.of(json, request, member))
        .thenApply(response -> deliver(message, secret, response))
        .whenComplete((counts, failure) -> ended(message, sentAt, counts, failure));
  }

  /** A small message is sealed on this thread, which takes less time than waking another one. */
  private CompletableFuture<JsonNode> carry(
      Peer peer, ReadRequest request, VerifiedSecret secret, boolean isBulk) {
    PeerTransport transport = node.context().transport();
    Optional<SyncMac> mac = Optional.of(secret.syncMac());
    return isBulk
        ? transport.sync(peer, request.toJson(), mac, node.timeout())
        : transport.syncFromWorker(peer, request.toJson(), mac, node.timeout());
  }

  private static RecordData brought(List<Waiting> all) {
    Map<ReadRequest.Question, Change> records = new HashMap<>();
    for (Waiting one : all) {
      if (one.ask().question() instanceof ReadRequest.OfKey asked) {
        one.ask()
            .brought()
            .ifPresent(held -> records.put(asked, new Change(asked.key().app(), held)));
      }
    }
    return RecordData.of(records.values());
  }

  /** A member that does not know the request is asked for its release, before the read goes on. */
  private CompletableFuture<JsonNode> afterRefusal(Optional<Peer> peer, Throwable failure) {
    boolean isUnknownType =
        Failures.cause(failure) instanceof PeerException refusal
            && refusal.status().orElse(0) == BAD_REQUEST;
    CompletableFuture<?> asked =
        isUnknownType
            ? node.context().transport().status(peer.orElseThrow())
            : CompletableFuture.completedFuture(null);
    return asked.thenCompose(status -> CompletableFuture.failedFuture(failure));
  }

  /** Hands the answers to their reads, and returns whether the member counts. */
  private boolean deliver(Message message, VerifiedSecret secret, ReadResponse response) {
    node.context().catchUp().learn(response.memory().view());
    Map<RecordKey, List<Offer>> offers = node.offers(secret, response.data(), member);
    Iterator<ReadResponse.Answer> answers = response.answers().iterator();
    Map<Poll, List<Runnable>> replies = new LinkedHashMap<>();
    for (ReadRequest.Question question : message.questions().keySet()) {
      ReadResponse.Answer answer = answers.next();
      List<Offer> records =
          question instanceof ReadRequest.OfKey asked
              ? offers.getOrDefault(asked.key(), List.of())
              : List.of();
      for (Waiting one : message.questions().get(question)) {
        replies
            .computeIfAbsent(one.poll(), none -> new ArrayList<>())
            .add(() -> one.reply().accept(answer, records));
      }
    }
    replies.forEach((poll, all) -> poll.answered(response, all));
    return response.memory().isCaughtUp();
  }

  private void ended(Message message, long sentAt, Boolean counts, Throwable failure) {
    synchronized (this) {
      isBulkInFlight &= !message.isBulk();
      if (!message.isBulk()) {
        pace.ended(sentAt, outcome(counts, failure));
      }
    }
    if (failure != null) {
      LOG.log(Level.DEBUG, "read at peer {0}: {1}", member, PushFailure.of(failure).detail());
      fail(message.all());
    }
    // Not on this stack: a member that fails at once would otherwise nest one call for each
    // message.
    if (hasWaiting()) {
      node.context().scheduler().execute(this::sendDue);
    }
  }

  private synchronized boolean hasWaiting() {
    return !small.isEmpty() || !bulk.isEmpty();
  }

  private static MemberPace.Outcome outcome(Boolean counts, Throwable failure) {
    if (failure == null) {
      return counts ? MemberPace.Outcome.ANSWERED : MemberPace.Outcome.FAILED;
    }
    return Failures.cause(failure) instanceof PeerException fault
            && fault.fault() == PeerException.Fault.TIMED_OUT
        ? MemberPace.Outcome.TIMED_OUT
        : MemberPace.Outcome.FAILED;
  }

  private void fail(List<Waiting> questions) {
    questions.stream().map(Waiting::poll).distinct().forEach(poll -> poll.failed(member));
  }
}
