package io.novakms.peer;

import io.novakms.crypto.LenientJson;
import io.novakms.handover.SecretAccess;
import io.novakms.model.Measurement;
import io.novakms.model.Parsing;
import io.novakms.model.Wallet;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The informational part of a peer's {@code GET /status}, for operators. Three decisions depend on
 * it: whether to send a peer everything again, whether a snapshot is still to be had, and whether
 * to leave writes to others.
 *
 * @param reason {@code node.reason}: why its gate is closed
 * @param version {@code node.version}: of its build
 * @param block {@code chain.block}: the height that it last read
 * @param seen {@code cluster.peers_seen}: the members whose status it received lately; empty where
 *     it is not given
 * @param isCaughtUp {@code node.vouches}: whether it has caught up; empty where it is not given
 * @param keys {@code data_store.total_keys}: how many values it holds
 * @param takesWrites {@code node.takes_writes}: whether it stores what apps write; false where it
 *     is not given
 * @param image {@code node.attestation.measurement}: the image that it runs, which proves nothing
 * @param restrictsSecret whether it says that it gives the master secret only to proven keys
 * @param backupAgeMs {@code node.backup_age_ms}: the time since its last complete backup
 * @param hasLostData whether it reports a {@code node.data_problem}
 * @param isStarting {@code node.starting}: whether it is in an ordinary step of its start
 * @param hasDiskFault whether it says that its journal's disk is full, has failed or hangs
 * @param isInGrace whether it reports a {@code node.grace_left_ms}
 * @param verdict {@code node.verdict}: what apps get from it; empty before release 2.0.0
 * @param countsIn {@code node.counts_in}: the services in whose majorities it counts
 */
public record PeerDetails(
    Optional<String> reason,
    Optional<String> version,
    OptionalLong block,
    Optional<Set<Wallet>> seen,
    Optional<Boolean> isCaughtUp,
    OptionalLong keys,
    boolean takesWrites,
    Optional<Measurement> image,
    boolean restrictsSecret,
    OptionalLong backupAgeMs,
    boolean hasLostData,
    boolean isStarting,
    boolean hasDiskFault,
    boolean isInGrace,
    Optional<ServiceVerdict> verdict,
    Set<Service> countsIn) {
  /** The longest list of members that is written and read; a longer one is left out. */
  public static final int MAX_SEEN = 256;

  /** Nothing is known, so nothing speaks against counting the member. */
  public static final PeerDetails NONE = of(MissingNode.getInstance());

  /** Takes a copy that can't change. */
  public PeerDetails {
    seen = seen.map(Set::copyOf);
    countsIn = Set.copyOf(countsIn);
  }

  /** Reads the fields that have a known form, and ignores the others. */
  static PeerDetails of(JsonNode status) {
    JsonNode node = status.path("node");
    JsonNode seen = status.path("cluster").path("peers_seen");
    return new PeerDetails(
        PeerStatus.word(node.path("reason")),
        PeerStatus.word(node.path("version")),
        number(status.path("chain").path("block")),
        seen.isArray() ? Optional.of(wallets(seen)) : Optional.empty(),
        node.path("vouches").booleanValueOpt(),
        number(status.path("data_store").path("total_keys")),
        node.path("takes_writes").asBoolean(false),
        image(node.path("attestation").path("measurement")),
        SecretAccess.isRestrictedAt(node),
        number(node.path("backup_age_ms")),
        node.path("data_problem").isString(),
        node.path("starting").asBoolean(false),
        hasDiskFault(node),
        node.path("grace_left_ms").isNumber(),
        ServiceVerdict.parse(node.path("verdict")),
        countsIn(node));
  }

  /** Release 2.0.0 says only whether it has caught up with the records, and with the claims. */
  private static Set<Service> countsIn(JsonNode node) {
    Set<Service> services = EnumSet.allOf(Service.class);
    if (node.path("counts_in").isArray()) {
      List<String> named =
          node.path("counts_in").valueStream().map(one -> one.asString("")).toList();
      services.removeIf(service -> !named.contains(service.word()));
    } else if (!node.path("vouches").asBoolean(true)) {
      services.clear();
    } else if (node.path("awaits_claims").asBoolean(false)) {
      boolean hasJournal = !node.path("journal_state").asString("").equals("off");
      services.retainAll(hasJournal ? Set.of(Service.READS) : Set.of());
    }
    return services;
  }

  private static boolean hasDiskFault(JsonNode node) {
    List<String> findings = LenientJson.texts(node.path("findings"), "code");
    return findings.contains("journal_not_writing")
        || findings.contains("disk_stalled")
            && !node.path("journal_state").asString("").equals("off");
  }

  private static Optional<Measurement> image(JsonNode json) {
    return json.stringValueOpt().flatMap(text -> Parsing.attempt(() -> Measurement.parse(text)));
  }

  private static OptionalLong number(JsonNode json) {
    return json.canConvertToLong() && json.isIntegralNumber() && json.longValue(0) >= 0
        ? OptionalLong.of(json.longValue(0))
        : OptionalLong.empty();
  }

  private static Set<Wallet> wallets(JsonNode list) {
    return list.valueStream()
        .limit(MAX_SEEN)
        .flatMap(entry -> PeerStatus.wallet(entry.asString("")).stream())
        .collect(Collectors.toUnmodifiableSet());
  }
}
