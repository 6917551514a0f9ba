package io.novakms.client;

import io.novakms.client.NovaKmsException.PolicyDenied;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Evaluates policies for the fake. Each {@code mismatch} method returns the field by which a
 * request does not match a rule, or empty if it matches.
 *
 * @param blockTime the chain's time in Unix seconds
 */
record PolicyCheck(PolicyCheck.Caller caller, long blockTime) {
  private static final int SELECTOR_BYTES = 4;
  private static final int HALF_BITS = 128;

  /** The registry's record of the calling version; {@code enrolledAt} is in Unix seconds. */
  record Caller(long version, long enrolledAt, String measurement) {}

  /**
   * Returns whether the fake can evaluate a policy with these extensions. Of bounded policies it
   * lacks only those that need call data to be decoded completely.
   */
  static boolean canEvaluate(Set<String> extensions, Fields policy) {
    return Set.of(Policy.BOUNDED).containsAll(extensions)
        && policy.json().findValues("transaction").stream()
            .noneMatch(
                rule ->
                    ConstraintForm.BOUNDED.stream().anyMatch(name -> rule.findValue(name) != null));
  }

  void requireCaller(Policy policy) {
    Fields callers = new Fields("callers", policy.json().path("callers"));
    Fields version = callers.get("min_version");
    Fields age = callers.get("min_version_age_seconds");
    Fields measurements = callers.get("measurements");
    if (version.isPresent() && isBelow(caller.version(), version)) {
      throw denied(version.path());
    }
    if (age.isPresent()
        && (caller.enrolledAt() == 0 || isBelow(blockTime - caller.enrolledAt(), age))) {
      throw denied(age.path());
    }
    if (measurements.isPresent() && !contains(measurements, caller.measurement())) {
      throw denied(measurements.path());
    }
  }

  /** Requires that the policy has no rules, or one without a mismatch. */
  static void requireRule(Policy policy, Function<Fields, Optional<String>> mismatch) {
    Fields allow = new Fields("allow", policy.asWritten().path("allow"));
    if (!allow.isPresent()) {
      return;
    }
    List<String> reasons = new ArrayList<>();
    for (Fields rule : allow.elements()) {
      Optional<String> reason = mismatch.apply(rule);
      if (reason.isEmpty()) {
        return;
      }
      reasons.add(rule.path() + ": " + reason.get());
    }
    throw denied(String.join("; ", reasons));
  }

  static Optional<String> mismatch(Fields rule, byte[] message) {
    if (!rule.get("message").isPresent() || message.length == 32) {
      return Optional.of("not a rule for this message, or the message has exactly 32 bytes");
    }
    return unless(startsWith(message, rule.get("message").get("prefix").utf8()), "prefix");
  }

  Optional<String> mismatch(Fields anyRule, TypedData data) {
    Fields rule = anyRule.get("typed_data");
    if (!rule.isPresent()) {
      return Optional.of("not a rule for typed_data");
    }
    return unless(hasDomain(data, "chainId", "uint256", rule.get("chain_id")), "chain_id")
        .or(
            () ->
                unless(
                    hasDomain(data, "verifyingContract", "address", rule.get("verifying_contract")),
                    "verifying_contract"))
        .or(() -> unless(data.encodedType().equals(rule.get("type").text()), "type"))
        .or(() -> fieldMismatch(rule.get("fields"), data));
  }

  Optional<String> mismatch(Fields anyRule, FakeTransaction transaction) {
    Fields rule = anyRule.get("transaction");
    if (!rule.isPresent() || transaction.type > 2) {
      return Optional.of("not a rule for this transaction type");
    }
    Fields chain = rule.get("chain_id");
    Fields to = rule.get("to");
    return unless(
            isAny(chain)
                ? transaction.chainId.signum() > 0
                : transaction.chainId.equals(chain.integer()),
            "chain_id")
        .or(
            () ->
                unless(isAny(to) ? !transaction.to.isEmpty() : contains(to, transaction.to), "to"))
        .or(
            () ->
                excess(transaction.value, rule.get("max_value").integer()).map("max_value"::concat))
        .or(() -> excess(transaction.maxFee, rule.get("max_fee").integer()).map("max_fee"::concat))
        .or(() -> callMismatch(rule, transaction.data))
        .or(() -> unless(allowsNonce(rule.get("nonce_limit"), transaction.nonce), "nonce_limit"));
  }

  private Optional<String> fieldMismatch(Fields fields, TypedData data) {
    return (fields.isPresent() ? fields.names() : List.<String>of())
        .stream()
            .flatMap(
                name ->
                    violation(fields.get(name), data.memberType(name), data.memberWord(name))
                        .map(("fields." + name)::concat)
                        .stream())
            .findFirst();
  }

  private Optional<String> callMismatch(Fields rule, byte[] data) {
    Fields function = rule.get("function");
    if (!function.isPresent()) {
      return unless(data.length == 0, "data must be empty without a function");
    }
    if (!startsWith(data, Arrays.copyOf(Wallets.keccak256(function.utf8()), SELECTOR_BYTES))) {
      return Optional.of("function");
    }
    List<FunctionSignature.Parameter> parameters = FunctionSignature.parse(function);
    List<Fields> arguments =
        rule.get("arguments").isPresent() ? rule.get("arguments").elements() : List.of();
    BigInteger words = BigInteger.valueOf((data.length - SELECTOR_BYTES) / AbiTypes.WORD_BYTES);
    BigInteger index = BigInteger.ZERO;
    for (int i = 0; i < arguments.size(); i++) {
      if (!arguments.get(i).json().isEmpty()) {
        Optional<String> violation =
            index.compareTo(words) < 0
                ? violation(arguments.get(i), parameters.get(i).type(), word(data, index))
                : Optional.of(" is missing");
        if (violation.isPresent()) {
          return violation.map(("arguments[" + i + "]")::concat);
        }
      }
      index = index.add(parameters.get(i).headWords());
    }
    return Optional.empty();
  }

  private static byte[] word(byte[] data, BigInteger index) {
    int start = SELECTOR_BYTES + index.intValueExact() * AbiTypes.WORD_BYTES;
    return Arrays.copyOfRange(data, start, start + AbiTypes.WORD_BYTES);
  }

  /** Returns the text that follows a field's name if its value violates {@code constraint}. */
  private Optional<String> violation(Fields constraint, String type, byte[] word) {
    BigInteger value = new BigInteger(1, word);
    if (constraint.get("halves").isPresent()) {
      List<Fields> halves = constraint.get("halves").elements();
      BigInteger[] parts = value.divideAndRemainder(BigInteger.ONE.shiftLeft(HALF_BITS));
      return violation(halves.get(0), "uint128", AbiTypes.word(parts[0]))
          .or(() -> violation(halves.get(1), "uint128", AbiTypes.word(parts[1])));
    }
    if (constraint.get("one_of").isPresent()) {
      return unless(
          constraint.get("one_of").elements().stream()
              .anyMatch(listed -> Arrays.equals(AbiTypes.word(type, listed), word)),
          " is not listed");
    }
    Optional<BigInteger> latest =
        limit(constraint.get("max_seconds_ahead")).map(BigInteger.valueOf(blockTime)::add);
    return limit(constraint.get("max"))
        .flatMap(max -> excess(value, max))
        .or(() -> latest.flatMap(time -> excess(value, time)));
  }

  private static Optional<BigInteger> limit(Fields member) {
    return Optional.of(member).filter(Fields::isPresent).map(Fields::integer);
  }

  private static Optional<String> excess(BigInteger value, BigInteger limit) {
    return unless(value.compareTo(limit) <= 0, " is " + value + ", but the limit is " + limit);
  }

  private static boolean isAny(Fields member) {
    return member.json().equals(PolicyForm.ANY);
  }

  private boolean allowsNonce(Fields limit, BigInteger nonce) {
    if (!limit.isPresent()) {
      return true;
    }
    BigInteger earned = BigInteger.ZERO;
    if (limit.get("since").isPresent()) {
      BigInteger elapsed = BigInteger.valueOf(blockTime).subtract(limit.get("since").integer());
      earned = elapsed.max(BigInteger.ZERO).divide(limit.get("every_seconds").integer());
    }
    return isAtMost(nonce.subtract(earned), limit.get("base"));
  }

  private static boolean hasDomain(TypedData data, String name, String type, Fields expected) {
    return data.domainWord(name)
        .filter(word -> Arrays.equals(word, AbiTypes.word(type, expected)))
        .isPresent();
  }

  private static boolean contains(Fields set, String text) {
    return set.elements().stream().map(Fields::json).map(Json::asText).anyMatch(text::equals);
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  private static boolean isAtMost(BigInteger number, Fields limit) {
    return number.compareTo(limit.integer()) <= 0;
  }

  private static boolean isBelow(long number, Fields minimum) {
    return BigInteger.valueOf(number).compareTo(minimum.integer()) < 0;
  }

  private static Optional<String> unless(boolean matches, String field) {
    return matches ? Optional.empty() : Optional.of(field);
  }

  private static PolicyDenied denied(String reason) {
    return new PolicyDenied(
        "the fake says 403 policy_denied: the key's policy forbids this (" + reason + ")", null);
  }
}
