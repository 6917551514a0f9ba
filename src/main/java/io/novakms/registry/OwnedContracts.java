package io.novakms.registry;

import io.novakms.model.AppId;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.KmsRegistryContract;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.rpc.UnreadableException;
import io.novakms.registry.tx.RevertReason;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the two contracts say to their owner now, one question after the other, at the newest block:
 * everything that is there, be it a member or not. Nodes read through {@link Web3Chain}.
 *
 * <p>Every method throws {@link ChainException} where the chain does not answer, or the contract is
 * another one.
 */
public final class OwnedContracts {
  private final JsonRpc rpc;
  private final AppRegistryContract apps;
  private final KmsRegistryContract kms;

  /** The contracts at these addresses. */
  public OwnedContracts(JsonRpc rpc, Wallet appRegistry, Wallet kmsRegistry) {
    this.rpc = rpc;
    this.apps = new AppRegistryContract(appRegistry);
    this.kms = new KmsRegistryContract(kmsRegistry);
  }

  /** Who owns {@code contract}. */
  public Wallet owner(Wallet contract) {
    return ask(ContractRead.of(contract, "owner"), hex -> AbiReader.of(hex).wallet(0));
  }

  /** The master secret's hash; empty where none is set. */
  public Optional<SecretHash> masterSecretHash() {
    byte[] hash = ask(kms.masterSecretHash(), hex -> AbiReader.of(hex).word(0));
    return new BigInteger(hash).signum() == 0 ? Optional.empty() : Optional.of(SecretHash.of(hash));
  }

  /** How many versions {@code app} has; they count from one. */
  public BigInteger latestVersion(AppId app) {
    return ask(apps.getApp(app), AppRecord::translate).latestVersionId();
  }

  /** The instance that {@code wallet} had last; empty where it never had one. */
  public Optional<Instance> instance(Wallet wallet) {
    return ask(apps.getInstanceByWallet(wallet), Instance::translate);
  }

  /** All that were ever registered of {@code app}, by their ids. */
  public List<Instance> instances(AppId app) {
    List<Instance> all = new ArrayList<>();
    BigInteger latest = latestVersion(app);
    for (BigInteger v = BigInteger.ONE; v.compareTo(latest) <= 0; v = v.add(BigInteger.ONE)) {
      List<BigInteger> ids =
          ask(
              apps.getInstancesForVersion(app, v),
              hex -> AbiReader.of(hex).array(0, MembershipPlan.MAX_INSTANCES, AbiReader::number));
      ids.forEach(id -> ask(apps.getInstance(id), Instance::translate).ifPresent(all::add));
    }
    return all;
  }

  private <T> T ask(ContractRead read, Function<String, T> decode) {
    RpcResponse answer = rpc.call(read.at("latest"));
    if (answer instanceof RpcResponse.Failure failure && failure.isRevert()) {
      throw RevertReason.isKnown(failure)
          ? new ChainException(read.contract() + " says " + RevertReason.of(failure), null)
          : another(read, null);
    }
    try {
      return decode.apply(rpc.result(answer).asText());
    } catch (UnreadableException e) {
      throw another(read, e);
    }
  }

  private static ChainException another(ContractRead read, Throwable cause) {
    return new ChainException(
        "there is no such contract at " + read.contract() + " on this chain, or it is another one",
        cause);
  }
}
