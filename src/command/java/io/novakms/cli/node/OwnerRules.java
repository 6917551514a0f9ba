package io.novakms.cli.node;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.node.Finding;
import io.novakms.safety.Inspection;
import io.novakms.safety.PublishedKeys;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnedContracts;
import java.math.BigInteger;
import java.util.Optional;

/** Finds contracts that one key controls, or a key that everybody knows. */
record OwnerRules(OwnedContracts contracts, Inspection found) {
  private static final String HAND_OVER =
      "Hand it to a multisig. See docs/guide/departure.md#the-owners-key.";

  /** Checks the owners of both registries, and the wallets to which they are offered. */
  void check(ClusterSettings cluster) {
    try {
      checkRegistries(cluster);
    } catch (KmsException e) {
      found.warn(
          "owner_not_checked",
          "The contracts' owners could not be checked: " + e.getMessage() + ".",
          "A single key may control the cluster.",
          "Try again, or use a provider that offers eth_call and eth_getCode.");
    }
  }

  private void checkRegistries(ClusterSettings cluster) {
    checkContract("KMSRegistry", cluster.kmsRegistry(), "reset the master secret's hash");
    if (contracts.isPlatform()) {
      found.skip("Who controls the platform's app registry.");
      checkOwner(
          "The KMS's app belongs to ",
          contracts.listing(cluster.app()).owner(),
          "enroll and revoke the nodes' versions");
    } else {
      checkContract("NovaAppRegistry", cluster.appRegistry(), "register nodes and app instances");
    }
  }

  private void checkContract(String name, Wallet address, String power) {
    checkOwner(name + " belongs to ", contracts.owner(address), power);
    contracts
        .pendingOwner(address)
        .ifPresent(next -> checkOwner(name + " is offered to ", next, power));
  }

  private void checkOwner(String relation, Wallet owner, String power) {
    if (owner.equals(Wallet.NOBODY)) {
      return;
    }
    if (PublishedKeys.contains(owner)) {
      found.add(
          Finding.critical(
              "owner_key_public",
              relation + owner + ", whose private key is public.",
              "Anyone can " + power + ".",
              HAND_OVER));
    } else if (!contracts.isContract(owner)
        || contracts.safeThreshold(owner).equals(Optional.of(BigInteger.ONE))) {
      found.warn(
          "owner_single_key",
          relation + owner + ", which a single key controls.",
          "Anyone who steals that key can " + power + ".",
          HAND_OVER);
    } else {
      found.skip("That the owning contract " + owner + " needs the keys of several people.");
    }
  }
}
