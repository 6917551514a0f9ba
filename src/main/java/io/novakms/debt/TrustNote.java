package io.novakms.debt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.message.MembershipJson;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.quorum.MembershipLog;
import java.io.IOException;
import java.util.Optional;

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
  record Limit(String note, long incarnation) {}

  /** Parses {@link #text}; returns empty for any other text. */
  static Optional<TrustNote> parse(String text) {
    try {
      JsonNode json = new ObjectMapper().readTree(text);
      if (json.path("format").asInt() != FORMAT) {
        return Optional.empty();
      }
      return Optional.of(
          new TrustNote(
              new SecretHash(json.path("secret").asText()),
              Wallet.parse(json.path("wallet").asText()),
              MembershipJson.log(json).orElse(MembershipLog.EMPTY),
              Optional.ofNullable(json.get("debt"))
                  .map(
                      debt -> new Limit(debt.path("note").asText(), debt.path("limit").asLong()))));
    } catch (IOException | IllegalArgumentException e) {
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
