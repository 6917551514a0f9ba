package io.novakms.message;

import io.novakms.crypto.Sha256;
import io.novakms.model.Wallet;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Roster;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields that nodes of ours add to the messages of {@code /sync}. A request carries a digest of
 * its sender's {@link MembershipLog}. The response carries the responder's digest, and its whole
 * log if the two differ.
 */
public final class MembershipJson {

  private static final String DIGEST = "membership_digest";
  private static final String LOG = "memberships";
  private static final String WITHOUT_CLAIMS = "without_claims";
  private static final String FLOOR = "floor";
  private static final String ACTIVE = "active";
  private static final String MEMBERS = "members";
  private static final String SECONDS = "block_time";
  private static final String BLOCK = "block";
  private static final int DIGEST_CHARS = 16;
  private static final int MAX_ROSTERS = 1_024;
  private static final int MAX_MEMBERS = 10_000;

  private MembershipJson() {}

  /** Returns a digest of the floor and the members, which further sightings do not change. */
  public static String digest(MembershipLog log) {
    String text =
        log.active().stream()
            .map(roster -> wallets(roster.members()).toString())
            .collect(Collectors.joining("", log.floor().seconds() + "/" + log.floor().block(), ""));
    return Sha256.hexOf(text.getBytes(StandardCharsets.US_ASCII)).substring(0, DIGEST_CHARS);
  }

  /** Returns the digest in a message; empty if its sender is native. */
  public static Optional<String> digest(JsonNode message) {
    return Optional.ofNullable(message.path(DIGEST).stringValue(null));
  }

  /** Returns a shallow copy of {@code message} with {@code digest}. */
  public static ObjectNode withDigest(ObjectNode message, String digest) {
    return message.objectNode().setAll(message).put(DIGEST, digest);
  }

  /** Adds the whole log to {@code message}. */
  public static void write(ObjectNode message, MembershipLog log) {
    ObjectNode json = message.putObject(LOG);
    json.set(FLOOR, json(log.floor()));
    ArrayNode active = json.putArray(ACTIVE);
    log.active().forEach(roster -> active.add(json(roster)));
  }

  /**
   * Returns the log in {@code message}; empty if it has none.
   *
   * @throws IllegalArgumentException if the log is malformed
   */
  public static Optional<MembershipLog> log(JsonNode message) {
    if (!message.has(LOG)) {
      return Optional.empty();
    }
    JsonNode json = message.get(LOG);
    MembershipLog log =
        new MembershipLog(
            position(json.path(FLOOR)),
            list(json.path(ACTIVE), MAX_ROSTERS)
                .valueStream()
                .map(MembershipJson::roster)
                .toList());
    if (log.active().isEmpty() && !log.equals(MembershipLog.EMPTY)) {
      throw new IllegalArgumentException("a log must not retire all of its memberships");
    }
    return Optional.of(log);
  }

  /** Adds the members that the sender has seen to lack conditional writes, if there are any. */
  public static void writeWithoutClaims(ObjectNode response, Set<Wallet> members) {
    if (!members.isEmpty()) {
      response.set(WITHOUT_CLAIMS, wallets(members));
    }
  }

  /**
   * Returns the members that the sender of {@code response} has seen to lack conditional writes.
   *
   * @throws IllegalArgumentException if the list is malformed
   */
  public static Set<Wallet> withoutClaims(JsonNode response) {
    return response.has(WITHOUT_CLAIMS) ? wallets(response.get(WITHOUT_CLAIMS)) : Set.of();
  }

  static ObjectNode json(Roster roster) {
    return json(roster.seenAt()).set(MEMBERS, wallets(roster.members()));
  }

  static Roster roster(JsonNode json) {
    return new Roster(wallets(json.path(MEMBERS)), position(json));
  }

  private static ObjectNode json(ChainPosition position) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    return json.put(SECONDS, position.seconds()).put(BLOCK, position.block());
  }

  private static ChainPosition position(JsonNode json) {
    long seconds = SyncJson.whole(json.path(SECONDS), Long.MIN_VALUE, Long.MAX_VALUE);
    return new ChainPosition(
        seconds, SyncJson.whole(json.path(BLOCK), Long.MIN_VALUE, Long.MAX_VALUE));
  }

  private static ArrayNode wallets(Set<Wallet> wallets) {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    wallets.forEach(wallet -> json.add(wallet.address()));
    return json;
  }

  private static Set<Wallet> wallets(JsonNode json) {
    return list(json, MAX_MEMBERS)
        .valueStream()
        .map(wallet -> Wallet.parse(wallet.asString("")))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static JsonNode list(JsonNode json, int maxSize) {
    if (!json.isArray() || json.size() > maxSize) {
      throw new IllegalArgumentException("expected a list of at most " + maxSize + " entries");
    }
    return json;
  }
}
