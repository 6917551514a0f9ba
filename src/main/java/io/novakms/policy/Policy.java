package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.Keccak;
import io.novakms.model.AppVersion;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.PolicyHash;
import io.novakms.policy.PolicyDeniedException.Part;
import io.novakms.signing.Signable;
import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The restrictions on a key: which app versions may use it, and what it may sign. Immutable. */
public final class Policy {
  /** The maximum size of the normal form, in bytes of UTF-8. */
  public static final int MAX_BYTES = 8192;

  /** The maximum number of distinct rules. */
  public static final int MAX_RULES = 32;

  private static final String PATH = "policy";

  private final Optional<Callers> callers;
  private final List<Rule> rules;
  private final PolicyHash hash;

  private Policy(Optional<Callers> callers, List<Rule> rules) {
    this.callers = callers;
    this.rules = rules;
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
    StrictFields fields = new StrictFields(PATH, json).only(List.of("policy", "callers", "allow"));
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
    return new Policy(
        fields.has("callers")
            ? Optional.of(Callers.parse(fields.path("callers"), fields.get("callers")))
            : Optional.empty(),
        rules);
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

  /** Returns a new copy of the normal form. */
  public ObjectNode json() {
    ObjectNode json = PolicyValues.object().put("policy", "1");
    callers.ifPresent(allowed -> json.set("callers", allowed.json()));
    if (!rules.isEmpty()) {
      json.set("allow", PolicyValues.array(rules, Rule::json));
    }
    return json;
  }

  /**
   * Checks that an instance of {@code version} may derive the key or sign with it.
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
   * Checks that the key may sign {@code signable}.
   *
   * @param blockTime the timestamp of the newest verified block
   * @throws PolicyDeniedException if it may not; the message names the closest rule
   */
  public void checkSignable(Signable signable, Instant blockTime) {
    if (rules.isEmpty()) {
      return;
    }
    String reason = "no rule in policy.allow applies to '" + signable.kind().word() + "'";
    int closeness = -1;
    for (Rule rule : rules) {
      Optional<Match> match = rule.match(signable, blockTime);
      if (match.isEmpty()) {
        continue;
      }
      Optional<String> failure = match.get().failure();
      if (failure.isEmpty()) {
        return;
      }
      if (match.get().closeness() > closeness) {
        closeness = match.get().closeness();
        reason = "the closest rule, " + rule.path() + ", fails at " + failure.get();
      }
    }
    throw new PolicyDeniedException(Part.ALLOW, "the key's policy does not allow this; " + reason);
  }
}
