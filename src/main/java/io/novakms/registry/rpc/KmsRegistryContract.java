package io.novakms.registry.rpc;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.Set;
import org.web3j.abi.datatypes.generated.Bytes32;

/**
 * What a node asks of {@code KMSRegistry} (protocol, section 2).
 *
 * @param address where it is
 */
public record KmsRegistryContract(Wallet address) {
  private static final String HASH = ContractRead.callData("masterSecretHash");

  /** Returns whether {@code reads} belong to a reading of the members, which includes the hash. */
  static boolean isReadingOfMembers(Set<ContractRead> reads) {
    return reads.stream().anyMatch(read -> read.data().equals(HASH));
  }

  /** Answered with 32 bytes, all zero where no hash is set. */
  public ContractRead masterSecretHash() {
    return new ContractRead(address, HASH);
  }

  /** Reads the id of the app whose instances are the nodes, which is 0 until it is set. */
  public ContractRead kmsAppId() {
    return ContractRead.of(address, "kmsAppId");
  }

  /** Reads the address of the app registry, which is zero until it is set. */
  public ContractRead novaAppRegistry() {
    return ContractRead.of(address, "novaAppRegistry");
  }

  /** The call data of the transaction that sets {@code hash}: {@code 0x} and hex. */
  public String setMasterSecretHash(SecretHash hash) {
    return ContractRead.callData("setMasterSecretHash", new Bytes32(hash.bytes()));
  }
}
