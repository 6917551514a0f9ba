package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.model.Wallet;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import io.novakms.signing.StrictFields;
import io.novakms.signing.TransactionType;
import java.math.BigInteger;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/**
 * Allows transactions of types 0 to 2.
 *
 * @param chainId the chain; 0 if the rule allows {@link #isAnyChain any}
 * @param to the recipients; empty if the rule allows {@link #isAnyContract any}
 * @param maxValue the most wei that one transaction may send
 * @param maxFee the most wei that one transaction may pay for gas
 * @param call the allowed call; empty if the call data must be empty
 * @param charge the names of the budgets that the value and the highest fee are charged to
 */
public record TransactionRule(
    String path,
    BigInteger chainId,
    List<Wallet> to,
    BigInteger maxValue,
    BigInteger maxFee,
    Optional<ContractCall> call,
    Optional<NonceLimit> nonceLimit,
    List<String> charge)
    implements Rule {
  private static final String ANY = "any";
  private static final List<String> MEMBERS =
      List.of(
          "chain_id",
          "to",
          "max_value",
          "max_fee",
          "function",
          "arguments",
          "nonce_limit",
          "charge");

  /** A type that nodes learn to sign later must not widen the policies of existing keys. */
  private static final Set<TransactionType> TYPES =
      EnumSet.of(TransactionType.LEGACY, TransactionType.EIP2930, TransactionType.EIP1559);

  static TransactionRule parse(String path, StrictFields rule) {
    rule.only(MEMBERS);
    TransactionRule parsed =
        new TransactionRule(
            path,
            isAny(rule, "chain_id") ? BigInteger.ZERO : PolicyValues.positive(rule, "chain_id"),
            isAny(rule, "to")
                ? List.of()
                : PolicyValues.set(rule, "to", PolicyValues::address, PolicyValues::asText),
            PolicyValues.integer(rule, "max_value"),
            PolicyValues.integer(rule, "max_fee"),
            ContractCall.parse(rule),
            rule.optional("nonce_limit", NonceLimit::parse),
            Budget.parseCharge(rule));
    if (parsed.isAnyContract() && (parsed.call.isEmpty() || parsed.maxValue.signum() != 0)) {
      throw refused(rule.path("to"), "can be \"any\" only with 'function' and a 'max_value' of 0");
    }
    if ((parsed.isAnyContract() || parsed.isAnyChain()) && !parsed.budgets().isEmpty()) {
      throw refused(
          path,
          "must not have both \"any\" and a 'charge', because amounts of different tokens or chains"
              + " do not add up");
    }
    return parsed;
  }

  private static boolean isAny(StrictFields rule, String name) {
    return ANY.equals(rule.get(name).stringValue(null));
  }

  /** Returns whether {@code chain_id} is {@code "any"}. */
  public boolean isAnyChain() {
    return chainId.signum() == 0;
  }

  /** Returns whether {@code to} is {@code "any"}. */
  public boolean isAnyContract() {
    return to.isEmpty();
  }

  @Override
  public ObjectNode json() {
    ObjectNode rule =
        PolicyValues.object()
            .put("chain_id", isAnyChain() ? ANY : chainId.toString())
            .put("max_value", maxValue.toString())
            .put("max_fee", maxFee.toString());
    rule.set(
        "to",
        isAnyContract() ? PolicyValues.asText(ANY) : PolicyValues.array(to, PolicyValues::asText));
    call.ifPresent(allowed -> allowed.writeTo(rule));
    nonceLimit.ifPresent(limit -> rule.set("nonce_limit", limit.json()));
    PolicyValues.putAll(rule, Budget.CHARGE, charge);
    return PolicyValues.object().set("transaction", rule);
  }

  @Override
  public Set<String> budgets() {
    Set<String> names = new HashSet<>(charge);
    call.ifPresent(allowed -> new Constraint.Call(allowed).budgets().forEach(names::add));
    return names;
  }

  @Override
  public void check(Signable signable, Instant blockTime, Match match) {
    EthereumTransaction tx = (EthereumTransaction) signable;
    boolean isRecipient = tx.to().filter(one -> isAnyContract() || to.contains(one)).isPresent();
    match
        .require("type", TYPES.contains(tx.type()), "only types 0, 1 and 2 are allowed")
        .require(
            "chain_id",
            isAnyChain() || tx.chainId().equals(chainId),
            "the chain is different",
            () -> tx.chainId() + ", but the rule has " + chainId)
        .require(
            "to",
            isRecipient,
            "the recipient is not listed",
            () -> tx.to().map(Wallet::address).orElse("a contract creation"));
    if (call.isPresent()) {
      call.get().check(tx.data(), match);
    } else {
      match.require("data", tx.data().length == 0, "a rule without 'function' allows no data");
    }
    match
        .atMost("max_value", tx.value(), maxValue, "the value is higher")
        .atMost("max_fee", tx.maxFee(), maxFee, "gas limit times price is higher");
    nonceLimit.ifPresent(
        limit ->
            match.atMost(
                "nonce_limit",
                tx.nonce(),
                limit.highest(blockTime),
                "the nonce is over the limit"));
    match.charge(charge, tx.value().add(tx.maxFee()));
  }
}
