package io.novakms.secret.rotation;

import io.novakms.message.RotationRequest;
import io.novakms.message.RotationResponse;
import io.novakms.model.Measurement;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Sends one step of a rotation to all members at once, including this node. Thread-safe.
 *
 * @param isExcluded says whether this node would refuse an image the candidate
 * @param requestTime the time limit of one request between nodes
 */
public record MemberPoll(
    RotationMember self,
    PeerTransport transport,
    Predicate<Measurement> isExcluded,
    Scheduler scheduler,
    Ticker ticker,
    Duration requestTime) {
  /** A member that is asked to hold a candidate makes requests of its own before it answers. */
  private static final int REQUESTS_PER_STEP = 3;

  /**
   * One member's reply.
   *
   * @param response empty if it gave none
   * @param problem why it gave none or refused, as a sentence for the operator
   */
  record Reply(Wallet wallet, Optional<RotationResponse> response, Optional<String> problem) {
    static Reply of(Wallet wallet, RotationResponse response) {
      return new Reply(
          wallet, Optional.of(response), response.advice().map(text -> about(wallet, text)));
    }

    static Reply none(Wallet wallet, String why) {
      return new Reply(wallet, Optional.empty(), Optional.of(about(wallet, why)));
    }
  }

  static String about(Wallet member, String predicate) {
    return "member " + member + " " + predicate;
  }

  /** Returns the sentence {@link #about} each member whose response passes {@code test}. */
  static Stream<String> aboutEach(
      List<Reply> replies, Predicate<RotationResponse> test, String predicate) {
    return replies.stream()
        .filter(reply -> reply.response().filter(test).isPresent())
        .map(reply -> about(reply.wallet(), predicate));
  }

  private Duration stepTime() {
    return requestTime.multipliedBy(REQUESTS_PER_STEP);
  }

  /** Returns a reply for every member of {@code view}, this node's first. */
  List<Reply> ask(ChainView view, RotationRequest request) {
    VerifiedSecret secret = view.secret();
    List<Reply> replies = new ArrayList<>();
    replies.add(Reply.of(view.self(), self.answer(secret, view.self(), request)));
    long end = ticker.nanos() + stepTime().toNanos();
    Map<Wallet, CompletableFuture<Reply>> calls = new LinkedHashMap<>();
    view.peers().peers().forEach(peer -> calls.put(peer.wallet(), ask(peer, request, secret)));
    for (Map.Entry<Wallet, CompletableFuture<Reply>> call : calls.entrySet()) {
      try {
        replies.add(scheduler.await(call.getValue(), Duration.ofNanos(end - ticker.nanos())));
      } catch (ExecutionException | TimeoutException e) {
        replies.add(Reply.none(call.getKey(), silent(reason(e))));
      } catch (InterruptedException e) {
        throw Rotations.interrupted();
      }
    }
    view.peers().unknown().forEach((wallet, why) -> replies.add(Reply.none(wallet, silent(why))));
    return replies;
  }

  /** A member that is known to be native does not receive the request. */
  private CompletableFuture<Reply> ask(Peer peer, RotationRequest request, VerifiedSecret secret) {
    return transport
        .status(peer)
        .thenCompose(
            status ->
                transport.kind(peer) != PeerKind.NATIVE
                    ? transport
                        .sync(peer, request.toJson(), Optional.of(secret.syncMac()), stepTime())
                        .thenApply(
                            answer -> reply(peer, status, request, RotationResponse.of(answer)))
                    : CompletableFuture.completedFuture(
                        Reply.none(
                            peer.wallet(),
                            "is a native node, which does not support rotation: remove it from the registry")));
  }

  /** The reported image is not signed. It only warns early of what the handover enforces. */
  private Reply reply(
      Peer peer, PeerStatus status, RotationRequest request, RotationResponse response) {
    if (request.action() == RotationRequest.Action.STATUS
        && status.details().image().filter(isExcluded).isPresent()) {
      String why =
          "runs an image in KMS_PEER_PREDECESSORS or KMS_PEER_REFUSED, which must not get the new generation: replace it first";
      return new Reply(
          peer.wallet(), Optional.of(response), Optional.of(about(peer.wallet(), why)));
    }
    return Reply.of(peer.wallet(), response);
  }

  private static String reason(Exception failure) {
    if (Failures.cause(failure) instanceof PeerException known) {
      return known.getMessage();
    }
    return failure instanceof TimeoutException ? "no response in time" : "no valid response";
  }

  private static String silent(String why) {
    return "did not answer (" + why + "): bring it back, or remove it from the registry";
  }
}
