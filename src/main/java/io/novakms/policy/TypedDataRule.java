package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.Wallet;
import io.novakms.signing.EncodedType;
import io.novakms.signing.Signable;
import io.novakms.signing.StrictFields;
import io.novakms.signing.TypedData;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Allows typed data (EIP-712) of one type, for one contract on one chain.
 *
 * @param fields the constraints on top-level members, in the order of the type
 */
public record TypedDataRule(
    String path,
    BigInteger chainId,
    Wallet verifyingContract,
    EncodedType type,
    Map<String, Constraint> fields)
    implements Rule {
  static TypedDataRule parse(String path, StrictFields rule) {
    rule.only(List.of("chain_id", "verifying_contract", "type", "fields"));
    EncodedType type = EncodedType.parse(rule.path("type"), PolicyValues.text(rule, "type"));
    return new TypedDataRule(
        path,
        PolicyValues.integer(rule, "chain_id"),
        PolicyValues.address(rule.path("verifying_contract"), rule.get("verifying_contract")),
        type,
        rule.has("fields") ? constraints(rule.path("fields"), rule.get("fields"), type) : Map.of());
  }

  private static Map<String, Constraint> constraints(String path, JsonNode json, EncodedType type) {
    StrictFields given = new StrictFields(path, json);
    if (json.isEmpty()) {
      throw refused(path, "must not be empty: omit it instead");
    }
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      if (!type.members().containsKey(field.getKey())) {
        throw refused(given.path(field.getKey()), "is not a member of the primary type");
      }
    }
    Map<String, Constraint> constraints = new LinkedHashMap<>();
    for (Map.Entry<String, String> member : type.members().entrySet()) {
      String name = member.getKey();
      if (given.has(name)) {
        constraints.put(
            name, Constraint.parse(given.path(name), json.get(name), member.getValue()));
      }
    }
    return Collections.unmodifiableMap(constraints);
  }

  @Override
  public ObjectNode json() {
    ObjectNode rule =
        PolicyValues.object()
            .put("chain_id", chainId.toString())
            .put("verifying_contract", verifyingContract.address())
            .put("type", type.text());
    fields.forEach((name, field) -> rule.withObjectProperty("fields").set(name, field.json()));
    return PolicyValues.object().set("typed_data", rule);
  }

  @Override
  public Optional<Match> match(Signable signable, Instant blockTime) {
    if (!(signable instanceof TypedData data)) {
      return Optional.empty();
    }
    BigInteger contract = new BigInteger(1, verifyingContract.bytes());
    boolean isChain = data.domainWord("chainId").equals(Optional.of(chainId));
    boolean isContract = data.domainWord("verifyingContract").equals(Optional.of(contract));
    Match match =
        new Match()
            .require("chain_id", isChain, "the domain names another chain, or none")
            .require("verifying_contract", isContract, "the domain names another contract, or none")
            .require("type", data.encodedType().equals(type.text()), "the type is different");
    fields.forEach(
        (name, field) ->
            match.require(
                "fields." + name,
                field.accepts(data.messageWord(name)),
                "the value is not allowed"));
    return Optional.of(match);
  }
}
