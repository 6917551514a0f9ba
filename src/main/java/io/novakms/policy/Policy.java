package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.Keccak;
import io.novakms.model.AppVersion;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.PolicyHash;
import io.novakms.model.Wallet;
import io.novakms.policy.PolicyDeniedException.Part;
import io.novakms.signing.Signable;
import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The restrictions on a key: which app versions may use it, and what it may sign. Immutable. */
public final class Policy {
  /** The maximum size of the normal form, in bytes of UTF-8. */
  public static final int MAX_BYTES = 8192;

  /** The maximum number of distinct rules. */
  public static final int MAX_RULES = 32;

  private static final String PATH = "policy";

  private final Optional<Callers> callers;
  private final List<Rule> rules;
  private final List<Budget> budgets;
  private final PolicyHash hash;

  private Policy(Optional<Callers> callers, List<Rule> rules, List<Budget> budgets) {
    this.callers = callers;
    this.rules = rules;
    this.budgets = budgets;
    byte[] normalForm = CanonicalJson.encode(json());
    if (normalForm.length > MAX_BYTES) {
      throw PolicyValues.tooLarge();
    }
    this.hash = new PolicyHash(Hex.encode(Keccak.hash(normalForm)));
  }

  /**
   * Parses and normalizes a policy. The JSON parser must have rejected duplicate members.
   *
   * @throws KmsException BAD_REQUEST, with the member's path, if it is malformed or over a limit
   */
  public static Policy parse(JsonNode json) {
    StrictFields fields =
        new StrictFields(PATH, json).only(List.of("policy", "callers", "allow", "budgets"));
    if (!PolicyValues.integer(fields, "policy").equals(BigInteger.ONE)) {
      throw refused(fields.path("policy"), "must be 1, the only version of the format");
    }
    if (!fields.has("callers") && !fields.has("allow")) {
      throw refused(PATH, "must have 'callers', 'allow' or both");
    }
    List<Rule> rules =
        fields.has("allow")
            ? PolicyValues.set(fields, "allow", Rule::parse, Rule::json)
            : List.of();
    if (rules.size() > MAX_RULES) {
      throw refused(fields.path("allow"), "must have at most " + MAX_RULES + " rules");
    }
    List<Budget> budgets = fields.optional("budgets", Budget::parseAll).orElse(List.of());
    requireChargesMatch(rules, budgets);
    return new Policy(fields.optional("callers", Callers::parse), rules, budgets);
  }

  private static void requireChargesMatch(List<Rule> rules, List<Budget> budgets) {
    List<String> defined = budgets.stream().map(Budget::name).toList();
    Set<String> charged = new HashSet<>();
    for (Rule rule : rules) {
      Set<String> names = rule.budgets();
      if (!defined.containsAll(names)) {
        throw refused(rule.path(), "charges a budget that 'policy.budgets' does not define");
      }
      charged.addAll(names);
    }
    for (String name : defined) {
      if (!charged.contains(name)) {
        throw refused(PATH + ".budgets." + name, "limits nothing: name it in a rule's 'charge'");
      }
    }
  }

  /** Returns the keccak256 of the canonical text of {@link #json}. */
  public PolicyHash hash() {
    return hash;
  }

  /** Returns the restriction on callers; empty if every version of the app may use the key. */
  public Optional<Callers> callers() {
    return callers;
  }

  /** Returns the rules in normal order; empty if the key may sign anything. */
  public List<Rule> rules() {
    return rules;
  }

  /** Returns the images of which a caller must prove one; empty if it need not prove any. */
  public Optional<Attested> attested() {
    return callers.flatMap(Callers::attested);
  }

  /** Returns the budgets, sorted by name. */
  public List<Budget> budgets() {
    return budgets;
  }

  /** Returns a new copy of the normal form. */
  public ObjectNode json() {
    ObjectNode json = PolicyValues.object().put("policy", "1");
    callers.ifPresent(allowed -> json.set("callers", allowed.json()));
    if (!rules.isEmpty()) {
      json.set("allow", PolicyValues.array(rules, Rule::json));
    }
    budgets.forEach(one -> json.withObjectProperty("budgets").set(one.name(), one.json()));
    return json;
  }

  /**
   * Checks that an instance of {@code version} may derive the key or sign with it, according to the
   * registry. {@link #checkAttested} is a separate check.
   *
   * @param blockTime the timestamp of the newest verified block
   * @throws PolicyDeniedException if it may not
   */
  public void checkCaller(AppVersion version, Instant blockTime) {
    Optional<String> failure = callers.flatMap(any -> any.match(version, blockTime).failure());
    if (failure.isPresent()) {
      throw new PolicyDeniedException(
          Part.CALLERS,
          "the key's policy does not allow this version of the app; policy.callers fails at "
              + failure.get());
    }
  }

  /**
   * Checks that an image which the caller has proved may derive the key or sign with it.
   *
   * @param measurement keccak256(PCR0 ‖ PCR1 ‖ PCR2), in lower-case hex with {@code 0x}
   * @param signer PCR8, in the same form
   * @throws PolicyDeniedException if it may not
   */
  public void checkAttested(String measurement, String signer) {
    if (attested().filter(images -> !images.admits(measurement, signer)).isPresent()) {
      throw new PolicyDeniedException(
          Part.CALLERS,
          "the key's policy does not allow this image of the app; policy.callers fails at"
              + " 'attested': neither its measurement nor its signer is listed");
    }
  }

  /**
   * Checks that the key may sign {@code signable}, and returns what that costs. The signature must
   * not be released before the charges are recorded.
   *
   * <p>If a matching rule has no charge, nothing is charged. Otherwise the first matching rule in
   * normal order is.
   *
   * @param self returns the key's own address; it is called only if a constraint needs it
   * @param comparisons is told how many comparisons each rule has made
   * @return one charge for each budget that the rule names, sorted by name, even if its amount is 0
   * @throws PolicyDeniedException if it may not; the message names the closest rule
   * @throws StaleBlockException if no rule matches, but one would with a block as new as the clock
   */
  public List<Charge> checkSignable(
      Signable signable, Supplier<Wallet> self, PolicyTime time, LongConsumer comparisons) {
    if (rules.isEmpty()) {
      return List.of();
    }
    OwnAddress address = new OwnAddress(self);
    Miss closest = null;
    Rule undecided = null;
    List<Charge> first = List.of();
    for (Rule rule : rules) {
      if (!rule.appliesTo(signable)) {
        continue;
      }
      Match match = new Match(address, time);
      rule.check(signable, time.block(), match);
      comparisons.accept(match.comparisons());
      if (!match.holds()) {
        boolean isCloser = closest == null || match.closeness() > closest.match().closeness();
        closest = isCloser ? new Miss(rule, match) : closest;
      } else if (match.needsNewerBlock()) {
        undecided = rule;
      } else {
        List<Charge> charges = charges(rule, match);
        if (charges.isEmpty()) {
          return charges;
        }
        first = first.isEmpty() ? charges : first;
      }
    }
    if (first.isEmpty()) {
      throw undecided == null
          ? denial(signable, closest)
          : new StaleBlockException(undecided.path());
    }
    return first;
  }

  /** Checks a request with a clock that agrees with the block, so that nothing is undecided. */
  public List<Charge> checkSignable(Signable signable, Supplier<Wallet> self, Instant blockTime) {
    return checkSignable(signable, self, new PolicyTime(blockTime, blockTime), _ -> {});
  }

  /** A rule that does not allow a request. */
  private record Miss(Rule rule, Match match) {}

  private static PolicyDeniedException denial(Signable signable, Miss closest) {
    String start = "the key's policy does not allow this; ";
    if (closest == null) {
      return new PolicyDeniedException(
          Part.ALLOW,
          start + "no rule in policy.allow applies to '" + signable.kind().word() + "'");
    }
    String failure = closest.match().failure().orElseThrow();
    return new PolicyDeniedException(
        Part.ALLOW,
        start + "the closest rule, " + closest.rule().path() + ", fails at " + failure,
        closest.match().values());
  }

  private List<Charge> charges(Rule rule, Match match) {
    Set<String> names = rule.budgets();
    return budgets.stream()
        .filter(budget -> names.contains(budget.name()))
        .map(budget -> new Charge(budget, match.amount(budget.name())))
        .toList();
  }
}
