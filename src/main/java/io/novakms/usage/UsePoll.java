package io.novakms.usage;

import io.novakms.keys.KeyMembers;
import io.novakms.model.AppId;
import io.novakms.model.Parsing;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncContext;
import io.novakms.sync.Waits;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks every member for the use of keys, including the notes that it has not written yet. A
 * majority would not do, because any one member may have served the last request. Thread-safe.
 *
 * @param timeout how long the poll waits for the members
 */
public record UsePoll(
    OwnUse own,
    SyncContext context,
    Supplier<PeerSet> members,
    KeyMembers releases,
    Clock clock,
    Duration timeout) {
  /** The type of the request to {@code /sync}. */
  public static final String TYPE = "usage";

  private static final String ENDED =
      " restarted or left without storing its last notes. Ask again in a few minutes, when the"
          + " members have recorded that gap.";
  private static final String SILENT =
      " did not respond or has not caught up, and may have served keys. Bring it back or remove"
          + " it, and ask again.";
  private static final String UNABLE =
      " notes no use. Upgrade it to release 2.0.0 or later, or remove it.";

  /** Returns the names and generations of one app. */
  public UseReport of(VerifiedSecret secret, AppId app) {
    return ask(secret, Optional.of(app));
  }

  /** Returns the generations of all apps, without names. */
  public UseReport generationsOfAll(VerifiedSecret secret) {
    return ask(secret, Optional.empty());
  }

  private UseReport ask(VerifiedSecret secret, Optional<AppId> app) {
    long askedAtMs = clock.millis();
    PeerSet now = members.get();
    Set<Wallet> unable = releases.unable();
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("type", TYPE);
    app.ifPresent(id -> request.put("app_id", id.toString()));
    Map<Wallet, CompletableFuture<JsonNode>> calls = new HashMap<>();
    now.peers().stream()
        .filter(peer -> !unable.contains(peer.wallet()))
        .forEach(peer -> calls.put(peer.wallet(), context.tryAsk(peer, request, secret, timeout)));
    Waits.atMost(timeout, Waits.all(calls.values().stream()), context.scheduler());

    SortedMap<Wallet, Optional<MemberUse>> responses = new TreeMap<>();
    now.wallets().forEach(wallet -> responses.put(wallet, Optional.empty()));
    calls.forEach((wallet, call) -> responses.put(wallet, response(call)));
    responses.put(context.self().get(), own.read(secret, app));
    return report(responses, unable, askedAtMs);
  }

  private static Optional<MemberUse> response(CompletableFuture<JsonNode> call) {
    return Optional.ofNullable(call.exceptionally(failure -> null).getNow(null))
        .flatMap(json -> Parsing.attempt(() -> MemberUse.of(json)));
  }

  private static UseReport report(
      Map<Wallet, Optional<MemberUse>> responses, Set<Wallet> unable, long askedAtMs) {
    List<MemberUse> known = responses.values().stream().flatMap(Optional::stream).toList();
    SortedMap<AppId, AppUse> apps = new TreeMap<>(Comparator.comparing(AppId::value));
    known.forEach(
        member ->
            member.apps().forEach((id, use) -> apps.merge(id, use, AppUse::mergeWithinLimit)));
    Optional<Coverage> coverage =
        known.stream().flatMap(member -> member.coverage().stream()).reduce(Coverage::narrowedTo);

    List<String> unknown = new ArrayList<>();
    Set<Wallet> ended = ended(known);
    responses.forEach(
        (wallet, response) -> {
          if (response.isEmpty()) {
            ended.remove(wallet);
            unknown.add("Member " + wallet + (unable.contains(wallet) ? UNABLE : SILENT));
          }
        });
    ended.forEach(wallet -> unknown.add("Node " + wallet + ENDED));
    if (known.stream().anyMatch(MemberUse::lacksRoom)) {
      unknown.add("The cluster stores the use of as many apps as it can, and not of further ones.");
    }
    if (coverage.isEmpty() && unknown.isEmpty()) {
      // The members are about to record the beginning, and nothing is claimed before it.
      coverage = Optional.of(new Coverage(askedAtMs, askedAtMs));
    }
    return new UseReport(apps, coverage, List.copyOf(unknown));
  }

  /** Returns the wallets of the marked processes that did not respond. */
  private static Set<Wallet> ended(List<MemberUse> known) {
    List<Run> responding = known.stream().map(MemberUse::run).toList();
    Set<Wallet> ended = new TreeSet<>();
    known.stream()
        .flatMap(member -> member.marked().stream())
        .filter(run -> !responding.contains(run))
        .forEach(run -> ended.add(run.wallet()));
    return ended;
  }
}
