package io.novakms.policy;

import io.novakms.model.Wallet;
import io.novakms.signing.EncodedType;
import io.novakms.signing.Signable;
import io.novakms.signing.StrictFields;
import io.novakms.signing.TypedData;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/**
 * Allows typed data (EIP-712) of one type, for one contract on one chain.
 *
 * @param fields the constraints on the message's members; it lists none without {@code fields}
 */
public record TypedDataRule(
    String path,
    BigInteger chainId,
    Wallet verifyingContract,
    EncodedType type,
    Constraint.Fields fields)
    implements Rule {
  static TypedDataRule parse(String path, StrictFields rule) {
    rule.only(List.of("chain_id", "verifying_contract", "type", "fields"));
    EncodedType type = EncodedType.parse(rule.path("type"), PolicyValues.text(rule, "type"));
    return new TypedDataRule(
        path,
        PolicyValues.integer(rule, "chain_id"),
        PolicyValues.address(rule.path("verifying_contract"), rule.get("verifying_contract")),
        type,
        rule.optional("fields", (at, json) -> ConstraintParser.fields(at, json, primary(type), 1))
            .orElse(new Constraint.Fields(List.of())));
  }

  /** Returns the type of the message. */
  public ValueType.Struct primary() {
    return primary(type);
  }

  private static ValueType.Struct primary(EncodedType type) {
    return new ValueType.Struct(type.name(), type);
  }

  @Override
  public ObjectNode json() {
    ObjectNode rule =
        PolicyValues.object()
            .put("chain_id", chainId.toString())
            .put("verifying_contract", verifyingContract.address())
            .put("type", type.text());
    fields.writeTo(rule);
    return PolicyValues.object().set("typed_data", rule);
  }

  @Override
  public Set<String> budgets() {
    return fields.budgets().collect(Collectors.toSet());
  }

  @Override
  public void check(Signable signable, Instant blockTime, Match match) {
    TypedData data = (TypedData) signable;
    BigInteger contract = new BigInteger(1, verifyingContract.bytes());
    boolean isChain = data.domainWord("chainId").equals(Optional.of(chainId));
    boolean isContract = data.domainWord("verifyingContract").equals(Optional.of(contract));
    match
        .require("chain_id", isChain, "the domain names another chain, or none")
        .require("verifying_contract", isContract, "the domain names another contract, or none")
        .require("type", data.encodedType().equals(type.text()), "the type is different");
    // The constraints can read only a message of their own type.
    if (match.holds()) {
      fields.check("", data.message(), match);
    }
  }
}
