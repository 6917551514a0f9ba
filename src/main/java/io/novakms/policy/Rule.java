package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.signing.Signable;
import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One entry of a policy's {@code allow}: something that the key may sign. */
public sealed interface Rule permits TransactionRule, TypedDataRule, MessageRule {
  /** Returns the rule's position in the policy as the caller wrote it, for messages. */
  String path();

  /** Returns the chain of a transaction or of typed data; 0 for a message. */
  default BigInteger chainId() {
    return BigInteger.ZERO;
  }

  /** Returns the normal form. */
  ObjectNode json();

  /** Returns the names of the budgets that this rule charges; empty if it has no charge. */
  Set<String> budgets();

  /** Returns whether this rule is about the kind of {@code signable}. */
  default boolean appliesTo(Signable signable) {
    return switch (this) {
      case TransactionRule _ -> signable.kind() == Signable.Kind.TRANSACTION;
      case TypedDataRule _ -> signable.kind() == Signable.Kind.TYPED_DATA;
      case MessageRule _ -> signable.kind() == Signable.Kind.MESSAGE;
    };
  }

  /** Records in {@code match} whether this rule allows a signable that it applies to. */
  void check(Signable signable, Instant blockTime, Match match);

  /** Parses an object with exactly one of the members that name a kind of rule. */
  static Rule parse(String path, JsonNode json) {
    StrictFields fields =
        new StrictFields(path, json).only(List.of("transaction", "typed_data", "message"));
    if (json.size() != 1) {
      throw refused(path, "must have exactly one of 'transaction', 'typed_data' and 'message'");
    }
    String kind = json.propertyNames().iterator().next();
    StrictFields body = new StrictFields(fields.path(kind), json.get(kind));
    return switch (kind) {
      case "transaction" -> TransactionRule.parse(fields.path(kind), body);
      case "typed_data" -> TypedDataRule.parse(fields.path(kind), body);
      default -> MessageRule.parse(fields.path(kind), body);
    };
  }
}
