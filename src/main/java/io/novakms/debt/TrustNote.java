package io.novakms.debt;

import io.novakms.crypto.JsonMappers;
import io.novakms.crypto.LenientJson;
import io.novakms.message.MembershipJson;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.quorum.MembershipLog;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The content of the file {@code KEYSTORE.trust}. It supplements the {@link JournalNote}, whose
 * format cannot grow because earlier releases must read it.
 *
 * @param origin the hash of generation 0 of the master secret
 * @param memberships the settled membership, and those of a pending change
 * @param debt the node's debt, if it limits the journals that can end it
 */
record TrustNote(
    SecretHash origin, Wallet wallet, MembershipLog memberships, Optional<Limit> debt) {
  private static final int FORMAT = 1;

  /**
   * The limit of a debt.
   *
   * @param note the text of the journal's note at that time. If an earlier release has changed the
   *     note since, the limit is obsolete
   */
  record Limit(String note, long incarnation) {
    static Limit of(JsonNode debt) {
      return new Limit(
          LenientJson.text(debt.path("note")), LenientJson.coerced(debt.path("limit")));
    }
  }

  /** Parses {@link #text}; returns empty for any other text. */
  static Optional<TrustNote> parse(String text) {
    try {
      JsonNode json = JsonMappers.DEFAULT.readTree(text);
      if ((int) LenientJson.coerced(json.path("format")) != FORMAT) {
        return Optional.empty();
      }
      return Optional.of(
          new TrustNote(
              new SecretHash(json.path("secret").asString("")),
              Wallet.parse(json.path("wallet").asString("")),
              MembershipJson.log(json).orElse(MembershipLog.EMPTY),
              Optional.ofNullable(json.get("debt")).map(Limit::of)));
    } catch (JacksonException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  String text() {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("format", FORMAT);
    json.put("secret", origin.toString()).put("wallet", wallet.address());
    MembershipJson.write(json, memberships);
    debt.ifPresent(
        open -> json.putObject("debt").put("note", open.note()).put("limit", open.incarnation()));
    return json.toString();
  }

  /** Returns whether {@code other} differs only in the blocks at which memberships were seen. */
  boolean saysTheSameAs(TrustNote other) {
    return equals(new TrustNote(other.origin, other.wallet, memberships, other.debt))
        && MembershipJson.digest(memberships).equals(MembershipJson.digest(other.memberships));
  }
}
