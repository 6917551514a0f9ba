package io.novakms.keys;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.DeltaRequest;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotRequest;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.AmendingTransport;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps the master secret and all data from members that can't enforce locks, while any app has
 * one. It refuses their requests, and fails this node's requests to them. Their own writes still
 * arrive. Safe for use by many threads.
 */
public final class LockFence extends AmendingTransport {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");
  private static final String WHY =
      "an app has locks on its keys, which only release 2.0.0 or later enforces";

  /** The requests that take records from a member, and give it none. */
  private static final Set<String> PULLS = Set.of(SnapshotRequest.TYPE, SnapshotPageRequest.TYPE);

  private final Supplier<Optional<VerifiedSecret>> secret;

  /** The members whose latest request was refused. Without the secret, they state no release. */
  private final Set<Wallet> refused = ConcurrentHashMap.newKeySet();

  private volatile Function<VerifiedSecret, List<AppId>> lockedApps = held -> List.of();
  private volatile Set<Wallet> excluded = Set.of();

  /** Wraps {@code transport}; {@code secret} returns this node's, once it is verified. */
  public LockFence(PeerTransport transport, Supplier<Optional<VerifiedSecret>> secret) {
    super(transport);
    this.secret = secret;
  }

  /** Names the locks, which are built later because they need this transport. */
  public void follow(KeyLocks locks) {
    lockedApps = locks::lockedApps;
  }

  /**
   * Returns a handler that refuses members that can't enforce locks.
   *
   * @param awaitsRecords whether this node is about to get records, which may include locks
   */
  public SyncHandler around(SyncHandler handler, Predicate<VerifiedSecret> awaitsRecords) {
    return request -> {
      if (request.protocol() >= KeyMembers.SINCE_PROTOCOL) {
        refused.remove(request.caller());
      } else if (!type(request.inner()).equals(DeltaRequest.TYPE)) {
        requireNoLock(request, awaitsRecords);
      }
      return handler.answer(request);
    };
  }

  private void requireNoLock(SyncRequest request, Predicate<VerifiedSecret> awaitsRecords) {
    if (hasLocks(request.secret())) {
      refused.add(request.caller());
      throw KmsException.forbidden("this member is refused, because " + WHY);
    }
    if (type(request.inner()).equals(MasterSecretRequest.TYPE)
        && awaitsRecords.test(request.secret())) {
      throw KmsException.unavailable(
          "this node is still loading its data: ask another member, or again");
    }
  }

  @Override
  protected CompletableFuture<JsonNode> exchange(
      Peer peer, ObjectNode body, Function<ObjectNode, CompletableFuture<JsonNode>> send) {
    boolean isUnable = kind(peer).counts() && protocol(peer) < KeyMembers.SINCE_PROTOCOL;
    return isUnable && !givesNothing(body) && secret.get().filter(this::hasLocks).isPresent()
        ? CompletableFuture.failedFuture(
            new PeerException(PeerException.Fault.UNTRUSTED, "it gets no data, because " + WHY))
        : send.apply(body);
  }

  /** An empty push finds out whether the member has been upgraded. */
  private static boolean givesNothing(JsonNode request) {
    String type = type(request);
    return PULLS.contains(type)
        || type.equals(MasterSecretRequest.TYPE)
        || type.equals(DeltaRequest.TYPE) && request.path("data").isEmpty();
  }

  private boolean hasLocks(VerifiedSecret held) {
    try {
      return !lockedApps.apply(held).isEmpty();
    } catch (KmsException e) {
      // The store is still that of a former secret, and has no record under this one.
      return false;
    }
  }

  /** Updates {@link #excluded}, and logs which apps' locks exclude a further member. */
  public void tick(VerifiedSecret held, PeerSet members, Set<Wallet> unable) {
    refused.retainAll(members.wallets());
    Set<Wallet> now = new TreeSet<>(unable);
    now.addAll(refused);
    if (!now.isEmpty() && !hasLocks(held)) {
      refused.clear();
      now.clear();
    }
    boolean isNew = !excluded.containsAll(now);
    excluded = now;
    if (isNew) {
      LOG.log(
          Level.WARNING,
          "member_ignores_locks: {0} get neither the master secret nor data, because these apps"
              + " have locks: {1}",
          now,
          lockedApps.apply(held));
    }
  }

  /** Returns the members that were kept out at the latest tick. */
  public Set<Wallet> excluded() {
    return excluded;
  }

  private static String type(JsonNode request) {
    return request.path("type").asString("");
  }
}
