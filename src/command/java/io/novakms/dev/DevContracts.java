package io.novakms.dev;

import static io.novakms.registry.rpc.ContractRead.callData;

import io.novakms.caller.NodeAddress;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Bool;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.DynamicStruct;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Bytes32;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.abi.datatypes.generated.Uint8;

/**
 * The results of the view functions of {@code NovaAppRegistry} and {@code KMSRegistry} for a
 * cluster that never changes. App <i>n</i> has one version and one instance, whose id is <i>n</i>
 * too. App 1 is the KMS.
 */
final class DevContracts {
  /** The addresses that a fresh anvil or Hardhat chain gives its first two contracts. */
  static final Wallet APP_REGISTRY = Wallet.parse("0x5fbdb2315678afecb367f032d93f642f64180aa3");

  static final Wallet KMS_REGISTRY = Wallet.parse("0xe7f1725e7734ce288f8367e1bb143e90bb3f0512");
  static final AppId KMS_APP = AppId.of(1);
  static final long CHAIN_ID = 31_337;

  private static final Uint256 FIRST_VERSION = new Uint256(1);
  private static final Utf8String NO_TEXT = new Utf8String("");

  /** The first value of every status: ACTIVE or ENROLLED. */
  private static final Uint8 ACTIVE = new Uint8(0);

  private final Map<String, String> results = new HashMap<>();
  private final Address owner;
  private final Uint256 createdAt;

  /**
   * Registers {@code instances}, the node first.
   *
   * @param createdAt the date of every record, in seconds since the epoch
   */
  DevContracts(Wallet owner, SecretHash hash, List<NodeAddress> instances, long createdAt) {
    this.owner = address(owner);
    this.createdAt = new Uint256(createdAt);
    define(KMS_REGISTRY, this.owner, "owner");
    define(KMS_REGISTRY, new Bytes32(hash.bytes()), "masterSecretHash");
    define(KMS_REGISTRY, new Uint256(KMS_APP.value()), "kmsAppId");
    define(KMS_REGISTRY, address(APP_REGISTRY), "novaAppRegistry");
    define(APP_REGISTRY, this.owner, "owner");
    define(APP_REGISTRY, new Uint256(instances.size()), "appCount");
    define(APP_REGISTRY, new Uint256(instances.size()), "instanceCount");
    for (int i = 0; i < instances.size(); i++) {
      register(AppId.of(i + 1), instances.get(i));
    }
  }

  /** Returns the result of an {@code eth_call} in hex, or nothing if the call reverts. */
  Optional<String> call(String to, String data) {
    String contract = to.toLowerCase(Locale.ROOT);
    String call = data.toLowerCase(Locale.ROOT);
    if (!contract.equals(APP_REGISTRY.address()) && !contract.equals(KMS_REGISTRY.address())) {
      return Optional.of("0x");
    }
    // An unknown wallet has the same empty record as the zero address.
    String unknownWallet = callData("getInstanceByWallet", Address.DEFAULT);
    boolean asksForWallet =
        call.length() == unknownWallet.length() && call.regionMatches(0, unknownWallet, 0, 10);
    return Optional.ofNullable(results.get(contract + call))
        .or(() -> asksForWallet ? Optional.of(encode(noInstance())) : Optional.empty());
  }

  private void register(AppId appId, NodeAddress registered) {
    boolean isKms = appId.equals(KMS_APP);
    Uint256 id = new Uint256(appId.value());
    Address wallet = address(registered.wallet());
    DynamicStruct app =
        new DynamicStruct(
            id,
            owner,
            Bytes32.DEFAULT,
            address(isKms ? KMS_REGISTRY : Wallet.NOBODY),
            new Utf8String(isKms ? "nova-kms" : DevApp.nameOf(appId)),
            FIRST_VERSION,
            createdAt,
            ACTIVE,
            Address.DEFAULT);
    DynamicStruct version =
        new DynamicStruct(
            FIRST_VERSION,
            new Utf8String("dev"),
            Bytes32.DEFAULT,
            NO_TEXT,
            NO_TEXT,
            NO_TEXT,
            NO_TEXT,
            ACTIVE,
            createdAt,
            owner);
    DynamicStruct instance =
        new DynamicStruct(
            id,
            id,
            FIRST_VERSION,
            owner,
            new Utf8String(registered.url().toString()),
            new DynamicBytes(registered.publicKey().spki()),
            wallet,
            new Bool(true),
            ACTIVE,
            createdAt);
    define(APP_REGISTRY, app, "getApp", id);
    define(APP_REGISTRY, version, "getVersion", id, FIRST_VERSION);
    define(APP_REGISTRY, instance, "getInstance", id);
    define(APP_REGISTRY, instance, "getInstanceByWallet", wallet);
    DynamicArray<Address> wallets = new DynamicArray<>(Address.class, List.of(wallet));
    define(APP_REGISTRY, wallets, "getActiveInstances", id);
    DynamicArray<Uint256> ids = new DynamicArray<>(Uint256.class, List.of(id));
    define(APP_REGISTRY, ids, "getInstancesForVersion", id, FIRST_VERSION);
  }

  private static DynamicStruct noInstance() {
    Uint256 zero = Uint256.DEFAULT;
    return new DynamicStruct(
        zero,
        zero,
        zero,
        Address.DEFAULT,
        NO_TEXT,
        new DynamicBytes(Hex.decode("")),
        Address.DEFAULT,
        new Bool(false),
        ACTIVE,
        zero);
  }

  private void define(Wallet contract, Type<?> result, String function, Type<?>... arguments) {
    results.put(contract.address() + callData(function, arguments), encode(result));
  }

  private static String encode(Type<?> result) {
    return "0x" + FunctionEncoder.encodeConstructor(List.of(result));
  }

  private static Address address(Wallet wallet) {
    return new Address(wallet.address());
  }
}
