package io.novakms.secret;

import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.handover.HandoverAdvice;
import io.novakms.handover.Handovers;
import io.novakms.model.AwaitableQueue;
import io.novakms.model.Plural;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;

/**
 * Asks peers for the master secret (protocol, section 7, {@code master_secret_request}). Several
 * are asked at once, so that a slow or lying peer delays no other; the first candidate with the
 * right hash ends the search, and every other candidate is destroyed. Where this node demands it,
 * only a peer that proves that it runs an allowed image is listened to.
 */
public final class SecretFetch {
  private static final int AT_ONCE = 8;

  /** What is wrong with a peer that was reached, and has no secret to give. */
  private static final Set<Fault> ANSWERS =
      EnumSet.of(Fault.REFUSED, Fault.TOO_LARGE, Fault.GARBLED);

  private final PeerTransport transport;
  private final SecretSealing sealing;
  private final Handovers handovers;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final Duration budget;
  // Where in the order of the peers the next search begins.
  private int firstPeer;

  /** A candidate that was found to be right. */
  record Found(MasterSecret secret, Peer from) {}

  /**
   * The outcome of a search.
   *
   * @param fetched the secret, where one was right
   * @param wrong the peers that gave a secret with another hash
   * @param refusals the HTTP status of each peer that refused the request
   * @param unanswered how many peers did not answer, and so may have it
   * @param notAllowed how many of them this node may not connect to, by its own settings
   * @param unproven how many answered, and one of the two does not allow what the other runs
   * @param detail how many peers gave what, for the operator
   */
  record Outcome(
      Optional<Found> fetched,
      Set<Wallet> wrong,
      Map<Wallet, Integer> refusals,
      int unanswered,
      int notAllowed,
      int unproven,
      String detail) {}

  /** What came from a peer: a candidate, or else the reason why there is none. */
  private record Answer(Peer peer, MasterSecret candidate, PeerException failure) {
    boolean hasAnswered() {
      return ANSWERS.contains(failure.fault()) || failure.isUnproven();
    }

    /** The message holds no text of the peer's: see PeerException. */
    String example() {
      return " (peer " + peer.wallet() + ": " + failure.getMessage() + ")";
    }
  }

  /**
   * A fetch.
   *
   * @param transport asks a peer
   * @param sealing makes the keys that answers are sealed for, and opens them
   * @param handovers proves what this node runs, and judges what peers prove
   * @param scheduler waits for answers
   * @param ticker measures the budget
   * @param budget how long one search may take as a whole
   */
  public SecretFetch(
      PeerTransport transport,
      SecretSealing sealing,
      Handovers handovers,
      Scheduler scheduler,
      Ticker ticker,
      Duration budget) {
    this.transport = transport;
    this.sealing = sealing;
    this.handovers = handovers;
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.budget = budget;
  }

  /**
   * Asks every peer until one gives the secret whose hash is {@code wanted}. Where the budget ends
   * a search, the next one begins with the peers that were not asked.
   */
  Outcome fetch(SecretHash wanted, PeerSet peers) {
    List<Peer> order = new ArrayList<>(peers.peers());
    if (order.isEmpty()) {
      return new Search(wanted, order)
          .outcome(Optional.empty(), "there is no peer to fetch the secret from");
    }
    Collections.rotate(order, -(firstPeer % order.size()));
    return new Search(wanted, order).run();
  }

  /**
   * Fetches the candidate of a rotation from {@code peer}, under the same attestation rules as the
   * secret itself. The caller must check what it receives. Safe for use by many threads.
   *
   * @throws PeerException if the peer does not give a secret in time
   */
  public MasterSecret fetchCandidate(Peer peer, SecretHash hash) throws InterruptedException {
    SecretRequest call =
        new SecretRequest(transport, sealing, handovers, peer, Optional.of(hash), budget);
    try {
      return call.open(scheduler.await(call.answer(), budget));
    } catch (TimeoutException e) {
      throw new PeerException(Fault.TIMED_OUT, "it did not answer in time");
    } catch (ExecutionException | IllegalArgumentException | DecryptionException e) {
      throw Failures.cause(e) instanceof PeerException known
          ? known
          : new PeerException(Fault.GARBLED, "it did not return a sealed secret", e);
    } finally {
      call.cancel();
    }
  }

  private final class Search {
    private final SecretHash wanted;
    private final List<Peer> order;
    private final AwaitableQueue<Answer> answers = new AwaitableQueue<>(scheduler);
    private final List<SecretRequest> calls = new ArrayList<>();
    private volatile boolean over;
    private int asked;
    private int answered;
    private int notAllowed;
    private int unproven;
    private final Set<Wallet> wrong = new HashSet<>();
    private final Map<Wallet, Integer> refusals = new HashMap<>();
    private final List<Answer> without = new ArrayList<>();
    private final List<Answer> unanswered = new ArrayList<>();

    Search(SecretHash wanted, List<Peer> order) {
      this.wanted = wanted;
      this.order = order;
    }

    Outcome run() {
      long end = ticker.nanos() + budget.toNanos();
      try {
        while (answered < order.size()) {
          while (asked < order.size() && asked - answered < AT_ONCE) {
            askOne(order.get(asked++));
          }
          Optional<Answer> answer = answers.poll(Duration.ofNanos(end - ticker.nanos()));
          if (answer.isEmpty()) {
            break;
          }
          answered++;
          Optional<Found> found = judge(answer.get());
          if (found.isPresent()) {
            return outcome(found, "fetched from peer " + answer.get().peer().wallet());
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        calls.forEach(SecretRequest::cancel);
        over = true;
        discardAnswers();
      }
      firstPeer += asked;
      return outcome(Optional.empty(), summary());
    }

    private Outcome outcome(Optional<Found> found, String detail) {
      return new Outcome(
          found, wrong, refusals, order.size() - learned(), notAllowed, unproven, detail);
    }

    private void askOne(Peer peer) {
      SecretRequest call =
          new SecretRequest(transport, sealing, handovers, peer, Optional.empty(), budget);
      calls.add(call);
      call.answer()
          .whenComplete(
              (inner, failure) -> {
                answers.add(read(peer, call, inner, failure));
                if (over) {
                  discardAnswers();
                }
              });
    }

    /** Destroys the candidates that arrived after the search. */
    private void discardAnswers() {
      for (Optional<Answer> late = answers.poll(); late.isPresent(); late = answers.poll()) {
        if (late.get().candidate() != null) {
          late.get().candidate().destroy();
        }
      }
    }

    private Answer read(Peer peer, SecretRequest call, JsonNode inner, Throwable failure) {
      if (failure != null) {
        return new Answer(
            peer,
            null,
            Failures.cause(failure) instanceof PeerException known
                ? known
                : new PeerException(Fault.UNREACHABLE, "no valid answer"));
      }
      try {
        return new Answer(peer, call.open(inner), null);
      } catch (PeerException e) {
        return new Answer(peer, null, e);
      } catch (IllegalArgumentException | DecryptionException e) {
        return new Answer(
            peer, null, new PeerException(Fault.GARBLED, "a response that is not a sealed secret"));
      }
    }

    private Optional<Found> judge(Answer answer) {
      if (answer.candidate() == null) {
        notAllowed += answer.failure().isNotAllowed() ? 1 : 0;
        unproven += answer.failure().isUnproven() ? 1 : 0;
        answer.failure().status().ifPresent(status -> refusals.put(answer.peer().wallet(), status));
        (answer.hasAnswered() ? without : unanswered).add(answer);
        return Optional.empty();
      }
      if (answer.candidate().hash().equals(wanted)) {
        return Optional.of(new Found(answer.candidate(), answer.peer()));
      }
      answer.candidate().destroy();
      wrong.add(answer.peer().wallet());
      return Optional.empty();
    }

    private int learned() {
      return without.size() + wrong.size();
    }

    /** With one example of each kind, since most fail for one reason. */
    private String summary() {
      List<String> parts = new ArrayList<>();
      if (!without.isEmpty()) {
        // A refused image explains more than a peer that has no secret itself.
        Answer example =
            without.stream()
                .filter(one -> one.failure().isUnproven())
                .findFirst()
                .orElse(without.get(0));
        parts.add(without.size() + " answered without the secret" + example.example());
      }
      if (!wrong.isEmpty()) {
        parts.add(wrong.size() + " gave a wrong secret");
      }
      if (!unanswered.isEmpty()) {
        parts.add(unanswered.size() + " could not be reached" + unanswered.get(0).example());
      }
      int silent = order.size() - learned() - unanswered.size();
      if (silent > 0) {
        parts.add(silent + " gave no answer in time");
      }
      boolean isRefused =
          without.stream()
              .map(Answer::failure)
              .anyMatch(why -> why.isUnproven() && why.status().isPresent());
      return "of "
          + Plural.of(order.size(), "peer")
          + ", "
          + String.join(", ", parts)
          + (isRefused ? HandoverAdvice.toBeAccepted(handovers.provesImage()) : "");
    }
  }
}
