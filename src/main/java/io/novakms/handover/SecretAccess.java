package io.novakms.handover;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.Sha256;
import io.novakms.model.Hex;
import io.novakms.model.Measurement;
import io.novakms.model.Plural;
import io.novakms.model.Wallet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Says in one line who can obtain the master secret under a node's settings. */
public record SecretAccess(KmsConfig.PeerAttestation policy, KmsConfig.Custody custody) {
  private static final String ANY_NODE = "any registered node";
  private static final int SIGNER_DIGITS = 12;
  private static final int GROUP_DIGITS = 16;

  /**
   * Returns whether the node whose {@code /status} has this {@code node} object claims to give the
   * secret only to proven keys.
   */
  public static boolean isRestrictedAt(JsonNode node) {
    return node.at("/attestation/policy").asString("").equals("require");
  }

  /** Returns the line for a cluster in which {@code member} serves without that restriction. */
  public static String through(Wallet member) {
    return ANY_NODE + ", through the member " + member;
  }

  /**
   * Returns the line.
   *
   * @param unrestricted another member that serves and is not {@linkplain #isRestrictedAt
   *     restricted}, if one is known
   */
  public String describe(Optional<Wallet> unrestricted) {
    String nodes =
        policy.required()
            ? unrestricted.map(SecretAccess::through).orElseGet(this::images)
            : ANY_NODE;
    int custodians = custody.custodians().size();
    return custodians == 0
        ? nodes
        : nodes + "; " + custody.threshold() + " of " + custodians + " custodians";
  }

  /** Returns a fingerprint of the custodians' keys, in any order; empty without custodians. */
  public Optional<String> custodianGroup() {
    return custody.custodians().stream()
        .map(custodian -> Hex.encode(custodian.keyBytes()))
        .sorted()
        .reduce(String::concat)
        .map(keys -> Sha256.hexOf(Hex.decode(keys)).substring(0, GROUP_DIGITS));
  }

  private String images() {
    Set<Measurement> excluded = new HashSet<>(policy.older().predecessors());
    excluded.addAll(policy.older().refused());
    long listed = policy.images().stream().filter(image -> !excluded.contains(image)).count();
    String except = excluded.isEmpty() ? "" : " except " + excluded.size() + " older";
    Optional<String> signer = policy.signer().map(pcr -> pcr.hex().substring(0, SIGNER_DIGITS));
    return "the running image"
        + (listed == 0 ? "" : ", " + Plural.of(listed, "listed image"))
        + signer.map(digits -> ", images signed with " + digits + except).orElse("");
  }
}
