package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.Parsing;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.MemoryState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The incarnation of a sender and the incarnations that it knows of, as fields of a request or an
 * answer: {@code life}, a number from 1 on, and {@code lives}, an object of such numbers by wallet.
 * {@code vouches} tells the rest of its memory.
 */
final class IncarnationViewJson {
  /** The field with the sender's incarnation. */
  static final String INCARNATION = "life";

  /** The field with the incarnations that it knows of. */
  static final String INCARNATIONS = "lives";

  /** The field that says whether the sender has caught up. */
  static final String CAUGHT_UP = "vouches";

  /** The field that says that the sender is known to lack data. */
  static final String IN_DEBT = "in_debt";

  /** The largest number that every JSON parser reads exactly. */
  private static final long MAX_INCARNATION = (1L << 53) - 1;

  private static final int MAX_INCARNATIONS = 4096;

  private IncarnationViewJson() {}

  /** Adds the fields to {@code body}, and returns it. */
  static ObjectNode write(ObjectNode body, IncarnationView view) {
    body.put(INCARNATION, view.incarnation());
    ObjectNode incarnations = body.putObject(INCARNATIONS);
    view.known()
        .byWallet()
        .forEach((wallet, incarnation) -> incarnations.put(wallet.address(), incarnation));
    return body;
  }

  /** Adds the fields of a whole memory to {@code body}, and returns it. */
  static ObjectNode write(ObjectNode body, MemoryState memory) {
    write(body, memory.view()).put(CAUGHT_UP, memory.isCaughtUp());
    return SyncJson.putIfSet(body, IN_DEBT, memory.isInDebt());
  }

  /**
   * Returns whether the sender has a debt. One that began after the body was written shows only as
   * a loss. An empty start that the sender's settings accept is also stated as a loss, but does not
   * count here.
   */
  static boolean isInDebt(JsonNode body) {
    JsonNode process = body.path("process");
    boolean hasLoss =
        LenientJson.coerced(process.path("loss")) != 0
            && !process.path("accepted").booleanValue(false);
    return !body.path(CAUGHT_UP).asBoolean(false)
        && (body.path(IN_DEBT).booleanValue(false) || hasLoss);
  }

  /** What {@code body} says of the memory of {@code member}, unknown where that is nothing. */
  static MemoryState memory(JsonNode body, Wallet member) {
    return read(body, member)
        .map(view -> new MemoryState(view, body.path(CAUGHT_UP).asBoolean(false), isInDebt(body)))
        .orElseGet(() -> MemoryState.unknown(member));
  }

  /**
   * What {@code member} states in {@code body}; empty where it tells no incarnation. Entries in
   * another form are ignored.
   */
  static Optional<IncarnationView> read(JsonNode body, Wallet member) {
    if (!isIncarnation(body.path(INCARNATION))) {
      return Optional.empty();
    }
    Map<Wallet, Long> known = new HashMap<>();
    body.path(INCARNATIONS).properties().stream()
        .limit(MAX_INCARNATIONS)
        .filter(entry -> isIncarnation(entry.getValue()))
        .forEach(entry -> add(known, entry.getKey(), entry.getValue().longValue(0)));
    return Optional.of(
        new IncarnationView(member, body.path(INCARNATION).longValue(0), new Incarnations(known)));
  }

  private static void add(Map<Wallet, Long> known, String wallet, long incarnation) {
    // Nothing follows from an entry that names no member.
    Parsing.attempt(() -> Wallet.parse(wallet))
        .ifPresent(member -> known.merge(member, incarnation, Math::max));
  }

  private static boolean isIncarnation(JsonNode incarnation) {
    return SyncJson.isWhole(incarnation, 1, MAX_INCARNATION);
  }
}
