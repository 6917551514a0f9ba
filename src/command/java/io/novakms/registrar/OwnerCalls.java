package io.novakms.registrar;

import static io.novakms.registry.rpc.ContractRead.callData;

import io.novakms.model.AppId;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.List;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Bool;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.DynamicStruct;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Bytes32;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.abi.datatypes.generated.Uint8;

/**
 * What the owner of {@code KMSRegistry}, and of a {@code NovaAppRegistry} of one's own, sends to
 * them: each method returns call data, {@code 0x} and hex.
 */
public final class OwnerCalls {
  private OwnerCalls() {}

  /** Deploys {@code KMSRegistry}, whose creation code is {@code code}, beside {@code apps}. */
  public static String deployKmsRegistry(String code, Wallet apps) {
    return code + FunctionEncoder.encodeConstructor(List.of(address(apps)));
  }

  /** Names the KMS's own app to {@code KMSRegistry}, once and for all. */
  public static String setKmsAppId(AppId app) {
    return callData("setKmsAppId", new Uint256(app.value()));
  }

  /** Registers an app of {@code owner}; {@code contract} hears of its instances, or is zero. */
  public static String registerApp(Wallet owner, Wallet contract, String name) {
    return callData(
        "registerApp", address(owner), address(contract), new Utf8String(name), Address.DEFAULT);
  }

  /** Enrolls a version; {@code measurement} has 32 bytes, all zero outside an enclave. */
  public static String enrollVersion(AppId app, String name, byte[] measurement) {
    return callData(
        "enrollVersion", new Uint256(app.value()), new Utf8String(name), new Bytes32(measurement));
  }

  /** Registers an instance, and vouches for it. */
  public static String registerInstance(
      AppId app, BigInteger version, Wallet operator, String url, TeePublicKey key, Wallet wallet) {
    return callData(
        "registerInstance",
        new Uint256(app.value()),
        new Uint256(version),
        new DynamicStruct(
            address(operator),
            new Utf8String(url),
            new DynamicBytes(key.spki()),
            address(wallet),
            new Bool(true)));
  }

  /** Changes where an instance listens, and its key. */
  public static String updateInstance(BigInteger instance, String url, TeePublicKey key) {
    return callData(
        "updateInstance", new Uint256(instance), new Utf8String(url), new DynamicBytes(key.spki()));
  }

  /** Changes an instance's status, which is the ordinal of an {@code InstanceStatus}. */
  public static String setInstanceStatus(BigInteger instance, int status) {
    return callData("setInstanceStatus", new Uint256(instance), new Uint8(status));
  }

  /** The same as {@link #setInstanceStatus}, on the platform's registry. */
  public static String updateInstanceStatus(BigInteger instance, int status) {
    return callData("updateInstanceStatus", new Uint256(instance), new Uint8(status));
  }

  /** Changes an app's status, which is the ordinal of an {@code AppStatus}. */
  public static String setAppStatus(AppId app, int status) {
    return callData("setAppStatus", new Uint256(app.value()), new Uint8(status));
  }

  /** The same as {@link #setAppStatus}, on the platform's registry. */
  public static String updateAppStatus(AppId app, int status) {
    return callData("updateAppStatus", new Uint256(app.value()), new Uint8(status));
  }

  /** Changes a version's status, which is the ordinal of a {@code VersionStatus}. */
  public static String setVersionStatus(AppId app, BigInteger version, int status) {
    return callData(
        "setVersionStatus", new Uint256(app.value()), new Uint256(version), new Uint8(status));
  }

  /** Revokes a version on the platform's registry. */
  public static String revokeVersion(AppId app, BigInteger version) {
    return callData("revokeVersion", new Uint256(app.value()), new Uint256(version));
  }

  /** Deprecates a version on the platform's registry. */
  public static String deprecateVersion(AppId app, BigInteger version) {
    return callData("deprecateVersion", new Uint256(app.value()), new Uint256(version));
  }

  /** Offers either contract to {@code candidate}. The zero address withdraws an offer. */
  public static String transferOwnership(Wallet candidate) {
    return callData("transferOwnership", address(candidate));
  }

  /** Takes over a contract that was offered to the sender. */
  public static String acceptOwnership() {
    return callData("acceptOwnership");
  }

  /** Gives one app to {@code owner}. Registries of release 1.4.0 and earlier lack this function. */
  public static String transferApp(AppId app, Wallet owner) {
    return callData("transferApp", new Uint256(app.value()), address(owner));
  }

  private static Address address(Wallet wallet) {
    return new Address(wallet.address());
  }
}
