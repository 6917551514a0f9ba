package io.novakms.registrar;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.Quantity;
import io.novakms.tool.ToolException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** The owner's call of {@code resetMasterSecretHash()}, which commits a rotation. */
public final class HashReset {
  private final Owner owner;
  private final Wallet contract;
  private final Wallet sender;

  /**
   * Reads who owns {@code KMSRegistry}.
   *
   * @throws ToolException if the key file is not the owner's
   */
  public HashReset(Owner owner) {
    this.owner = owner;
    this.contract = owner.cluster().kmsRegistry();
    this.sender = owner.requireOwns(contract);
  }

  /** Runs {@code registry reset-hash}, which the runbooks use while no node serves. */
  public void withoutRotation() {
    Optional<SecretHash> hash = owner.contracts().masterSecretHash();
    if (hash.isEmpty()) {
      owner.explain("done", "the chain has no hash, so there is nothing to reset");
      return;
    }
    owner.warn(
        "all nodes close until one of them sets a hash. If none has the master secret, a new"
            + " one can replace it, which changes every key. A prepared rotation takes effect"
            + " without the checks of `nova-kms rotate commit`");
    owner.change(reset("which is now " + hash.get()));
  }

  private Change reset(String detail) {
    return Change.call(
        "reset the master secret's hash in " + contract + ", " + detail,
        contract,
        ContractRead.callData("resetMasterSecretHash"));
  }

  /** Returns whether a transaction of the owner waits to be mined. It may be an earlier reset. */
  public boolean isOwnerBusy() {
    return owner.nonce(sender, "pending").compareTo(owner.nonce(sender, "latest")) > 0;
  }

  /**
   * Shows the reset, asks, sends it and waits until it is mined. Without a key file it prints the
   * transaction instead.
   *
   * <p>The reset gets the owner's next nonce as of {@code block}. If an earlier run has sent one
   * that {@code block} does not include, both have the same nonce, so only one can be mined.
   *
   * @param purpose completes the sentence that the owner agrees to
   * @param block the block at which the caller saw that a reset is needed
   * @param lastCheck runs after the owner has agreed, and throws to prevent the reset
   * @return the block that includes the reset; empty if it was only printed
   */
  public Optional<Long> send(String purpose, long block, Runnable lastCheck) {
    Change change = reset(purpose);
    if (!owner.hasKey()) {
      owner.change(change);
      owner.saveBatch();
      return Optional.empty();
    }
    BigInteger nonce = owner.nonce(sender, Quantity.of(block));
    owner.agree(List.of(change.what()));
    Consumer<String> beforeSending =
        _ -> {
          if (!owner.nonce(sender, "latest").equals(nonce)) {
            throw new ToolException(
                "Another transaction of the owner was mined meanwhile, and may have been a reset."
                    + " Nothing was sent. Run the command again");
          }
          lastCheck.run();
        };
    JsonNode receipt = owner.send(change, beforeSending).json();
    return Optional.of(Quantity.parse(receipt.path("blockNumber")).longValueExact());
  }
}
