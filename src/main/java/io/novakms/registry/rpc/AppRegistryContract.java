package io.novakms.registry.rpc;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.generated.Uint256;

/**
 * The questions that {@code NovaAppRegistry} answers (protocol, section 2).
 *
 * @param address where it is
 */
public record AppRegistryContract(Wallet address) {
  /** Answered with the struct {@code App}. */
  public ContractRead getApp(AppId app) {
    return read("getApp", new Uint256(app.value()));
  }

  /** Answered with the highest app id by this project's registry; the platform's reverts. */
  public ContractRead appCount() {
    return read("appCount");
  }

  /** Answered with the highest app id by the platform's registry; this project's reverts. */
  public ContractRead getAppCount() {
    return read("getAppCount");
  }

  /** Answered with the struct {@code Version}. */
  public ContractRead getVersion(AppId app, BigInteger version) {
    return read("getVersion", new Uint256(app.value()), new Uint256(version));
  }

  /** Answered with the struct {@code Instance}. */
  public ContractRead getInstance(BigInteger instance) {
    return read("getInstance", new Uint256(instance));
  }

  /** Answered with the struct {@code Instance}. */
  public ContractRead getInstanceByWallet(Wallet wallet) {
    return read("getInstanceByWallet", new Address(wallet.address()));
  }

  /** Answered with an array of wallets; older registries revert. */
  public ContractRead getActiveInstances(AppId app) {
    return read("getActiveInstances", new Uint256(app.value()));
  }

  /** Answered with an array of instance ids. */
  public ContractRead getInstancesForVersion(AppId app, BigInteger version) {
    return read("getInstancesForVersion", new Uint256(app.value()), new Uint256(version));
  }

  private ContractRead read(String function, Type<?>... arguments) {
    return ContractRead.of(address, function, arguments);
  }
}
