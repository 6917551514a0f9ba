package io.novakms.sync.claim;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimPageResponse;
import io.novakms.message.ClaimPageResponse.KeyClaim;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.RecordKey;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.MissingValueException;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import io.novakms.sync.ValueReferences;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes over what the other members keep for claims, until this one has forgotten nothing. Safe for
 * use by many threads.
 */
final class ClaimFetch {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  /** How soon a member that gave nothing is asked again. */
  private static final Duration RETRY = Duration.ofMillis(500);

  /** How often; the next tick goes on. */
  private static final int MOST_TRIES = 10;

  private final SyncContext context;
  private final ClaimMember member;
  private final ClaimJournal journal;
  private final Function<Wallet, Optional<Probe>> lastProbe;
  private final Set<Wallet> asked = ConcurrentHashMap.newKeySet();

  /** Whether a page has referred to a large value that catching up will bring anyway. */
  private volatile boolean awaitsRecords;

  ClaimFetch(
      SyncContext context,
      ClaimMember member,
      ClaimJournal journal,
      Function<Wallet, Optional<Probe>> lastProbe) {
    this.context = context;
    this.member = member;
    this.journal = journal;
    this.lastProbe = lastProbe;
  }

  /** Asks each member that is missing, where it is not being asked. */
  void begin(VerifiedSecret secret, PeerSet members) {
    for (Wallet wallet : member.recovery.missing()) {
      members
          .peer(wallet)
          .filter(peer -> asked.add(wallet))
          .ifPresent(peer -> new Transfer(secret, peer).next());
    }
  }

  /** Merges and journals all claims of {@code peer}, once. The future fails if a step does. */
  CompletableFuture<Void> copy(VerifiedSecret secret, Peer peer) {
    Consumer<ClaimPageResponse> take =
        page -> {
          member.incarnations.learn(page.memory().view());
          merge(secret, peer, page, false);
        };
    return readPages(secret, peer, take, Optional.empty(), 0)
        .thenComposeAsync(_ -> member.memory.writer.durable(), context.scheduler());
  }

  /**
   * Passes the pages of {@code peer} to {@code take}. The future fails if a step does.
   *
   * @param taken the number of claims in the pages up to {@code after}
   */
  CompletableFuture<Void> readPages(
      VerifiedSecret secret,
      Peer peer,
      Consumer<ClaimPageResponse> take,
      Optional<RecordKey> after,
      int taken) {
    if (taken > 2 * ClaimMemory.MOST_KEYS) {
      throw new NotAcknowledgedException("it reports more claims than the limit allows");
    }
    return context
        .ask(peer, new ClaimPageRequest(member.incarnations.own(), after).toJson(), secret)
        .thenComposeAsync(
            json -> {
              ClaimPageResponse page = ClaimPageResponse.of(json, peer.wallet());
              take.accept(page);
              return page.more() && !page.claims().isEmpty()
                  ? readPages(secret, peer, take, lastKey(page), taken + page.claims().size())
                  : CompletableFuture.completedFuture(null);
            },
            context.scheduler());
  }

  private static Optional<RecordKey> lastKey(ClaimPageResponse page) {
    return page.claims().reversed().stream().findFirst().map(KeyClaim::recordKey);
  }

  /**
   * Merges one page.
   *
   * @param isRestored whether a key stays untouched unless the page has something later. A merge
   *     would keep reads from counting this member for its record
   */
  private void merge(VerifiedSecret secret, Peer peer, ClaimPageResponse page, boolean isRestored) {
    // The records first: what was decided is in one of both.
    member.take(secret, page, peer.wallet());
    for (KeyClaim claim : page.claims()) {
      RecordKey recordKey = claim.recordKey();
      Proposal accepted =
          claim.accepted().map(data -> member.read(secret, recordKey, data)).orElse(Proposal.NONE);
      if (!isRestored || !member.memory.of(recordKey).covers(claim.promisedMs(), accepted)) {
        member.memory.merge(recordKey, claim.promisedMs(), accepted);
      }
    }
  }

  /** All that one member keeps, page by page. */
  private final class Transfer {
    private final VerifiedSecret secret;
    private final Peer peer;
    private final long begun = member.incarnations.incarnation();
    private Optional<RecordKey> last = Optional.empty();
    private Optional<MemoryState> first = Optional.empty();
    private int tries;
    private int taken;

    Transfer(VerifiedSecret secret, Peer peer) {
      this.secret = secret;
      this.peer = peer;
    }

    void next() {
      boolean answers = lastProbe.apply(peer.wallet()).flatMap(Probe::status).isPresent();

      if (!member.recovery.missing().contains(peer.wallet())) {
        asked.remove(peer.wallet());
      } else if (!answers || context.transport().kind(peer) != PeerKind.OURS) {
        // It may answer in a moment.
        again();
      } else if (awaitsRecords && !context.catchUp().voting(secret.hash()).isCaughtUp()) {
        // Nothing is lost by waiting, because a node answers no claim before it has caught up.
        again();
      } else {
        ObjectNode request = new ClaimPageRequest(member.incarnations.own(), last).toJson();
        if (!awaitsRecords) {
          ValueReferences.forbidFetching(request);
        }
        context.ask(peer, request, secret).whenCompleteAsync(this::answered, context.scheduler());
      }
    }

    private void answered(JsonNode json, Throwable failure) {
      try {
        if (failure != null) {
          if (Failures.cause(failure) instanceof MissingValueException) {
            awaitsRecords = true;
          }
          throw new IllegalStateException(failure);
        }
        take(ClaimPageResponse.of(json, peer.wallet()));
      } catch (RuntimeException e) {
        String why = PushFailure.of(failure == null ? e : failure).detail();
        LOG.log(Level.DEBUG, "claims of peer {0}: {1}", peer.wallet(), why);
        again();
      }
    }

    private void take(ClaimPageResponse page) {
      member.incarnations.learn(page.memory().view());
      long incarnation = page.memory().view().incarnation();
      if (first.filter(memory -> memory.view().incarnation() != incarnation).isPresent()) {
        // The rest of what the former incarnation kept is lost.
        first = Optional.empty();
        last = Optional.empty();
        again();
        return;
      }
      first = first.or(() -> Optional.of(page.memory()));
      List<KeyClaim> claims = page.claims();
      taken += claims.size();
      if (taken > 2 * ClaimMemory.MOST_KEYS) {
        throw new NotAcknowledgedException("it reports more claims than the limit allows");
      }
      merge(secret, peer, page, member.recovery.outlastsRestart());
      last = lastKey(page).or(() -> last);
      if (page.more() && !claims.isEmpty()) {
        next();
      } else {
        member.recovery.merged(begun, first.orElseThrow());
        journal.tryToKeep(secret);
        asked.remove(peer.wallet());
      }
    }

    private void again() {
      if (++tries < MOST_TRIES) {
        context.scheduler().after(RETRY, this::next);
      } else {
        asked.remove(peer.wallet());
      }
    }
  }
}
