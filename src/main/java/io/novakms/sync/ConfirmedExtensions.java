package io.novakms.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.auth.Binding;
import io.novakms.message.MembershipJson;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Registration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The extensions that members have confirmed in sealed responses. Nobody signs a {@code /status},
 * and one that omits an extension makes this node do without a safeguard. Such a status therefore
 * counts only after a sealed response has shown what the member supports. Safe for use by many
 * threads.
 */
final class ConfirmedExtensions {
  private static final int MAX_PEERS = 10_000;

  /** Every release that binds its responses has these. */
  private static final List<String> WITH_BINDING =
      List.of(
          SyncExtensions.SNAPSHOT_PAGE,
          SyncExtensions.DELTA_EPOCH,
          SyncExtensions.INCARNATIONS,
          SyncExtensions.BOUND_ANSWER,
          SyncExtensions.REPAIR,
          SyncExtensions.LOOKUP);

  /** Every release that returns a membership digest has these, which are all the safeguards. */
  private static final List<String> SAFEGUARDS =
      Stream.concat(
              WITH_BINDING.stream(), Stream.of(SyncExtensions.CLAIMS, MembershipJson.EXTENSION))
          .toList();

  private final Cache<Registration, List<String>> confirmed =
      Caffeine.newBuilder().maximumSize(MAX_PEERS).executor(Runnable::run).build();

  /** Records what the sealed {@code response} of a holder of the master secret shows. */
  void learn(Peer peer, JsonNode request, JsonNode response) {
    Optional<List<String>> shown =
        HolderStatement.protocol(response).or(() -> implied(request, response));
    if (shown.isPresent() && !shown.equals(of(peer))) {
      confirmed.put(Registration.of(peer), shown.get());
    }
  }

  /** Releases up to 1.2.0 show their extensions only by the fields that they return. */
  private static Optional<List<String>> implied(JsonNode request, JsonNode response) {
    if (!response.has(Binding.FIELD)) {
      return Optional.of(List.of());
    }
    return MembershipJson.digest(request)
        .map(sent -> MembershipJson.digest(response).isPresent() ? SAFEGUARDS : WITH_BINDING);
  }

  /** Returns the extensions that {@code peer} has confirmed; empty if that is unknown. */
  Optional<List<String>> of(Peer peer) {
    return Optional.ofNullable(confirmed.getIfPresent(Registration.of(peer)));
  }

  /**
   * Returns {@code status} with the confirmed extensions that it omits, or empty if it omits a
   * safeguard and nothing is confirmed.
   */
  Optional<PeerStatus> correct(Peer peer, PeerStatus status) {
    return of(peer)
        .map(status::including)
        .or(() -> Optional.of(status).filter(told -> told.protocol().containsAll(SAFEGUARDS)));
  }
}
