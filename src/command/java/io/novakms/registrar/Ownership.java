package io.novakms.registrar;

import io.novakms.model.Wallet;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.ToolException;
import java.util.List;
import java.util.Optional;

/**
 * Who owns one of the cluster's contracts.
 *
 * @param offeredTo the wallet that may accept the contract, if there is an open offer
 */
record Ownership(Contracts kind, Wallet address, Wallet owner, Optional<Wallet> offeredTo) {
  /** Reads {@code KMSRegistry}, and then the app registry unless it is the platform's. */
  static List<Ownership> read(Owner owner) {
    OwnedContracts contracts = owner.contracts();
    Ownership kms = read(contracts, Contracts.KMS_REGISTRY, owner.cluster().kmsRegistry());
    return contracts.isPlatform()
        ? List.of(kms)
        : List.of(kms, read(contracts, Contracts.NOVA_APP_REGISTRY, owner.cluster().appRegistry()));
  }

  private static Ownership read(OwnedContracts contracts, Contracts kind, Wallet address) {
    Wallet owner = contracts.owner(address);
    Optional<Wallet> pending = contracts.pendingOwner(address);
    if (pending.isEmpty()) {
      throw new ToolException(
          kind.contract()
              + " "
              + address
              + " has no handover in two steps. Use the tools that deployed it. Nothing was sent");
    }
    return new Ownership(kind, address, owner, pending.filter(to -> !to.equals(Wallet.NOBODY)));
  }

  boolean belongsTo(Wallet wallet) {
    return owner.equals(wallet);
  }

  boolean isOfferedTo(Wallet wallet) {
    return offeredTo.equals(Optional.of(wallet));
  }

  Change offer(Wallet receiver) {
    String replaced = offeredTo.map(other -> ", instead of " + other).orElse("");
    return Change.call(
        "offer " + name() + " to " + receiver + replaced,
        address,
        OwnerCalls.transferOwnership(receiver));
  }

  Change withdrawal() {
    return Change.call(
        "withdraw the offer of " + name() + " to " + offeredTo.orElseThrow(),
        address,
        OwnerCalls.transferOwnership(Wallet.NOBODY));
  }

  Change acceptance() {
    return Change.call(
        "make " + offeredTo.orElseThrow() + " the owner of " + name() + ", in place of " + owner,
        address,
        OwnerCalls.acceptOwnership());
  }

  String describe() {
    String offer = offeredTo.map(to -> " and is offered to " + to).orElse("");
    return name() + " belongs to " + owner + offer;
  }

  private String name() {
    return kind.contract() + " " + address;
  }
}
