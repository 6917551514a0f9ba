package io.novakms.client;

import io.novakms.client.NovaKmsException.Conflict;
import io.novakms.client.NovaKmsException.GenerationRetired;
import io.novakms.client.NovaKmsException.GrantRefused;
import io.novakms.client.NovaKmsException.KeyDisabled;
import io.novakms.client.NovaKmsException.KeyErased;
import io.novakms.client.NovaKmsException.KeyMissing;
import io.novakms.client.NovaKmsException.NotGranted;
import io.novakms.client.NovaKmsException.NotReplicated;
import io.novakms.client.NovaKmsException.PolicyDenied;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.StorageFull;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What went wrong at each node during one call, and what follows from all of it. */
final class Failures {
  private static final Set<Integer> CALLER_REFUSED = Set.of(401, 403);

  private final boolean isConditional;
  private final boolean isWrite;
  private final boolean isCharge;
  private final Map<Node, NodeException> latest = new LinkedHashMap<>();
  private final Set<Node> withoutValue = new HashSet<>();
  private final Set<Node> withoutChain = new HashSet<>();
  private final List<NodeException> sealedInRound = new ArrayList<>();
  private final boolean isRead;
  private int nodes;
  private volatile boolean doubtful;

  Failures(Requests.Request request) {
    this.isConditional = request.isConditional();
    this.isWrite = request.isWrite();
    this.isCharge = request.isCharge();
    this.isRead = request.method().equals("GET") && !request.route().endsWith(Requests.CONSISTENT);
  }

  /** Another round of {@code nodes} nodes begins. */
  void begin(int nodes) {
    this.nodes = nodes;
    sealedInRound.clear();
  }

  /**
   * Whether there is no value: the node proved it, for which it asked a majority itself; or a
   * majority of native nodes, which can't prove it, say so one by one.
   */
  boolean provesAbsence(Node node, NodeException failure) {
    if (failure.status() != 404 || !failure.code().equals("not_found")) {
      return false;
    }
    if (failure.isProven()) {
      return true;
    }
    return failure.isSigned()
        && !node.binds()
        && withoutValue.add(node)
        && withoutValue.size() > nodes / 2;
  }

  /**
   * Notes a failure after which another node may do better.
   *
   * @throws NovaKmsException where none will
   */
  void add(Node node, NodeException failure) {
    // The last try has little time: that it was too short says less than what was said before.
    latest.merge(node, failure, (before, now) -> now.isLate() ? before : now);
    if (!failure.isWordOf(node)) {
      return;
    }
    sealedInRound.add(failure);
    if (failure.isChainOutage()) {
      withoutChain.add(node);
    }
    doubtful |= isCharge && failure.code().equals("undecided");
    Optional<NovaKmsException> refusal = finalRefusal(node.toString(), failure);
    if (refusal.isPresent()) {
      throw doubtful && (isWrite || isCharge) && !coversEarlierAttempts(refusal.get())
          ? exception()
          : refusal.get();
    }
  }

  /** Returns whether a failure ends a call that changes nothing, whatever other nodes say. */
  static boolean endsRead(Node node, NodeException failure) {
    return failure.isProven()
        && (failure.code().equals("not_found")
            || finalRefusal(node.toString(), failure).isPresent());
  }

  /** Notes an attempt that a node may have carried out, or still may. */
  void doubt() {
    doubtful = true;
  }

  /**
   * Returns whether a refusal also holds for earlier attempts of the call. A node recognizes those
   * of a conditional write and of a charge. But another node may have had room, and a front can get
   * a sealed 400 for any attempt by damaging its body.
   */
  static boolean coversEarlierAttempts(NovaKmsException refusal) {
    return refusal instanceof Conflict || refusal instanceof PolicyDenied;
  }

  /** Returns the exception for a refusal that any other node would repeat, or else empty. */
  static Optional<NovaKmsException> finalRefusal(String node, NodeException failure) {
    String message = node + " says " + failure.getMessage();
    NovaKmsException named =
        switch (failure.isProven() ? failure.code() : "") {
          case "policy_denied" -> new PolicyDenied(message, failure);
          case Budgets.EXCEEDED -> Budgets.exceeded(message, failure);
          case "key_disabled" -> new KeyDisabled(message, failure);
          case "generation_retired" -> new GenerationRetired(message, failure);
          case "not_granted" -> new NotGranted(message, failure);
          case "key_erased" -> new KeyErased(message);
          case "key_missing" -> new KeyMissing(message);
          case "upgrade_pending" -> new Refused(message, failure);
          default -> null;
        };
    if (named != null) {
      return Optional.of(named);
    }
    if (failure.code().equals(Generations.UNKNOWN)) {
      // Another node may already have seen the rotation.
      return Optional.empty();
    }
    boolean isExpired = failure.code().equals("expired");
    return switch (failure.status()) {
      case 409 -> Optional.of(new Conflict(message, failure.proven("version"), isExpired, failure));
      case 507 -> Optional.of(new StorageFull(message, failure));
      case 400, 405, 413, 414, 415, 431 -> Optional.of(new Refused(message, failure));
      // The next node may be open, know more, or have a better clock.
      default -> Optional.empty();
    };
  }

  /** Whether a node may have done what was asked, though no answer told so. */
  boolean mayHaveDoneIt() {
    return doubtful;
  }

  /**
   * Returns whether so many nodes can't read the chain that the others can't form a majority. A
   * plain read needs none, because any node may hold the value.
   */
  boolean isMajorityWithoutChain() {
    return !isRead && withoutChain.size() > nodes / 2;
  }

  /** Returns whether the round that has ended shows that the call must wait for the chain. */
  boolean isChainOutage() {
    return isMajorityWithoutChain()
        || (!sealedInRound.isEmpty()
            && sealedInRound.stream().allMatch(NodeException::isChainOutage));
  }

  /** Returns whether every node failed in a way that waiting does not change. */
  boolean isHopeless() {
    return latest.size() >= nodes
        && latest.values().stream().allMatch(e -> isRefusal(e) || e.isPermanent());
  }

  /** Returns whether every node refused the caller, as nodes with new keys also do. */
  boolean isCallerRefused() {
    return latest.size() >= nodes
        && latest.values().stream().allMatch(e -> CALLER_REFUSED.contains(e.status()));
  }

  private boolean isGrantRefused() {
    return isCallerRefused()
        && latest.values().stream().anyMatch(e -> e.code().matches("grant_(invalid|ended)"));
  }

  private static boolean isRefusal(NodeException failure) {
    return CALLER_REFUSED.contains(failure.status())
        || failure.code().equals(NodeException.UNSUPPORTED)
        || failure.code().equals(Generations.UNKNOWN);
  }

  /** Returns whether a node asked this client to slow down. */
  boolean isRateLimited() {
    return latest.values().stream().anyMatch(e -> e.status() == 429);
  }

  /** How long each of the nodes asks to wait at least. */
  Duration retryAfter() {
    return latest.values().stream()
        .map(NodeException::retryAfter)
        .min(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  /** What to tell the caller when the time is over. */
  NovaKmsException exception() {
    Collection<NodeException> all = latest.values();
    String message =
        latest.entrySet().stream()
            .map(entry -> entry.getKey() + ": " + entry.getValue().getMessage())
            .collect(Collectors.joining("; "));
    // An unknown generation is the cause only if every node has proven it.
    NodeException cause =
        all.stream().reduce((kept, next) -> Generations.isUnknown(next) ? kept : next).orElse(null);
    boolean isUndecided =
        !withoutValue.isEmpty()
            || (isConditional && doubtful)
            || all.stream().anyMatch(e -> e.code().equals("undecided"));
    String unknown = "the outcome of the write is unknown, and it may still take effect: ";
    String maybeCharged = "no signature arrived, but the budget may have been charged: ";
    if (isUndecided) {
      String what = isCharge ? maybeCharged : "the cluster can't say: ";
      return new Undecided((isWrite ? unknown : what) + message, cause);
    }
    if (all.stream().anyMatch(e -> e.isProven() && e.code().equals("not_replicated"))) {
      return new NotReplicated("too few nodes hold it: " + message, cause);
    }
    if ((isWrite || isCharge) && doubtful) {
      return new Unavailable((isWrite ? unknown : maybeCharged) + message, cause);
    }
    if (Thread.currentThread().isInterrupted()) {
      return new Unavailable("the call was interrupted: " + message, cause);
    }
    if (isChainOutage()) {
      return new Unavailable(
          "the cluster can't read the chain, and needs it for this call: " + message, cause);
    }
    if (!isHopeless()) {
      return new Unavailable("no node answered in time: " + message, cause);
    }
    if (cause != null && all.stream().allMatch(e -> e.code().equals(NodeException.NOT_CERTIFIED))) {
      return new Refused("no node belongs to the pinned cluster: " + message, cause);
    }
    if (isGrantRefused()) {
      return new GrantRefused("the nodes refuse the grant: " + message, cause);
    }
    return all.stream().allMatch(Failures::isRefusal)
        ? new Refused("each node refuses this instance or request: " + message, cause)
        : new Unavailable("no node can be used: " + message, cause);
  }
}
