package io.novakms.security;

import static io.novakms.contracts.ProofCases.bytes;
import static io.novakms.contracts.ProofCases.struct;
import static io.novakms.devnet.DevChain.OWNER;

import io.novakms.crypto.StrictJson;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.abi.datatypes.generated.Uint32;
import tools.jackson.databind.JsonNode;

/** The two Solidity verifiers of one cluster: one that asks the members, and one with a pin. */
record VerifierContracts(Contract byMembers, Contract pinned) {
  static VerifierContracts deploy(DevChain chain, String pin) {
    Address registry = new Address(chain.kmsRegistry().address().address());
    return new VerifierContracts(
        Contract.deploy(chain.rpc(), OWNER, "KeyProofVerifier", registry),
        Contract.deploy(
            chain.rpc(),
            OWNER,
            "PinnedKeyProofVerifier",
            new Uint256(chain.chainId()),
            registry,
            new Address(pin),
            new Uint32(0)));
  }

  /** Submits the endorsement of {@code node}. */
  void endorse(Platform.Node node) {
    JsonNode said = node.json("/.well-known/cluster-key");
    byMembers.send(
        OWNER,
        "endorse",
        new Address(said.get("signer").asString()),
        new Uint32(said.get("latest_generation").asLong()),
        new DynamicArray<>(DynamicBytes.class, List.of(bytes(said.get("signature")))));
  }

  static boolean accepts(Contract verifier, Path file) throws IOException {
    JsonNode proof = StrictJson.value(Files.readString(file));
    return verifier
        .callRaw("verify", struct(proof), bytes(proof.at("/proof/signature")))
        .endsWith("1");
  }
}
