package io.novakms.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Restrictions that are part of a key: which versions of the app may use it, and what it signs.
 *
 * <p>The policy's hash is an input of the key derivation. Nobody can lift the policy of a key, and
 * <b>a changed policy is a different key with a different address</b>. Keep the policy with your
 * code. The spelling does not matter: the order of members and rules, the case of hex, and decimal
 * or hex numbers all give the same hash. Immutable.
 */
public final class Policy {
  static final String BOUNDED = "bounded_policies";

  private static final int MAX_BYTES = 8192;

  private final JsonNode json;
  private final JsonNode asWritten;
  private final String normalForm;
  private final String hash;
  private final Set<String> extensions;

  Policy(JsonNode given) {
    PolicyForm form = new PolicyForm(new Fields("policy", given));
    json = form.json();
    asWritten = form.asWritten();
    extensions = form.extensions();
    normalForm = Json.canonical(json);
    byte[] bytes = normalForm.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a policy must have at most 8192 bytes in normal form, not " + bytes.length);
    }
    hash = Hex.prefixed(Wallets.keccak256(bytes));
  }

  /**
   * Reads a policy from JSON.
   *
   * @throws IllegalArgumentException if it is invalid; the message names the field
   */
  public static Policy parse(String json) {
    return new Policy(Json.usersObject("the policy", json));
  }

  /**
   * Builds a policy from maps, lists, strings, booleans, whole numbers and byte arrays.
   *
   * @throws IllegalArgumentException if it is invalid; the message names the field
   */
  public static Policy of(Map<String, ?> members) {
    return new Policy(JavaValues.json("policy", members));
  }

  /** Returns the canonical JSON that is hashed. */
  public String normalForm() {
    return normalForm;
  }

  /** Returns the keccak256 of the normal form, as {@code 0x} and 64 lower-case hex digits. */
  public String hash() {
    return hash;
  }

  /**
   * Returns what a node must list in its status to accept the policy. It is empty for a policy with
   * only the basic members.
   */
  public Set<String> extensions() {
    return extensions;
  }

  /** Returns the normal form as a tree, which the caller must not change. */
  JsonNode json() {
    return json;
  }

  /** Returns the form to send: a denial numbers the rules in the order in which they were sent. */
  JsonNode asWritten() {
    return asWritten;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Policy policy && hash.equals(policy.hash);
  }

  @Override
  public int hashCode() {
    return hash.hashCode();
  }

  /** Returns the normal form. */
  @Override
  public String toString() {
    return normalForm;
  }
}
