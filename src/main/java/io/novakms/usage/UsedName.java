package io.novakms.usage;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.keys.KeyUse;
import io.novakms.model.PolicyHash;
import io.novakms.model.Word;
import java.util.Optional;

/**
 * One row of an app's list of keys.
 *
 * @param name a signing key's name, a path without its context, or a secret's name
 * @param algorithm present only for a signing key
 * @param generation 0 for a secret
 */
public record UsedName(
    Kind kind,
    String name,
    Optional<SigningAlgorithm> algorithm,
    Optional<PolicyHash> policy,
    int generation) {
  /** What a name stands for. Records store the ordinal, so new kinds go last. */
  public enum Kind implements Word {
    SIGNING,
    DERIVED,
    /** The keys of all single messages of one generation. */
    MESSAGES,
    SECRET,
    /** A signing key whose public half was fetched. It may hold funds without ever signing. */
    PUBLIC_KEY,
    /** The grants of one name, under which a holder has called. */
    GRANT,
    /** The grants of one name, of which one was issued. */
    ISSUED_GRANT;

    /** Returns whether a minimum generation would refuse all requests of this kind. */
    boolean usesGeneration() {
      return this == SIGNING || this == DERIVED || this == MESSAGES;
    }

    /** Returns whether a name of this kind is that of a grant. */
    public boolean isGrant() {
      return this == GRANT || this == ISSUED_GRANT;
    }
  }

  /** Returns the row of a derived or signing key. The keys of single messages share one. */
  public static UsedName of(KeyUse use) {
    if (use.isMessageKey()) {
      return new UsedName(
          Kind.MESSAGES, KeyUse.MESSAGE_KEYS, Optional.empty(), Optional.empty(), use.generation());
    }
    Kind kind = use.algorithm().isPresent() ? Kind.SIGNING : Kind.DERIVED;
    return new UsedName(kind, use.name(), use.algorithm(), use.policy(), use.generation());
  }

  /** Returns the row of a secret. */
  public static UsedName secret(String name) {
    return new UsedName(Kind.SECRET, name, Optional.empty(), Optional.empty(), 0);
  }

  /** Returns the row of a grant that was used, or only issued. */
  public static UsedName grant(String name, boolean isUsed) {
    return secret(name).as(isUsed ? Kind.GRANT : Kind.ISSUED_GRANT);
  }

  /** Returns the same name as one of the {@code other} kind. */
  public UsedName as(Kind other) {
    return new UsedName(other, name, algorithm, policy, generation);
  }

  /** Written out, because each request calls it, and the generated method warms up slowly. */
  @Override
  public boolean equals(Object other) {
    return other instanceof UsedName that
        && kind == that.kind
        && generation == that.generation
        && name.equals(that.name)
        && algorithm.equals(that.algorithm)
        && policy.equals(that.policy);
  }

  @Override
  public int hashCode() {
    return (name.hashCode() * 31 + policy.hashCode()) * 31 + generation;
  }

  @Override
  public String toString() {
    return "UsedName[" + kind + ", name hidden]";
  }
}
