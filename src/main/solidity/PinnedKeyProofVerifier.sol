// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {KeyProofs, KeyProofVerifier} from "./KeyProofVerifier.sol";

/// @title Verifies key proofs against one fixed cluster key
/// @notice It reads no registry, so no registry's owner can affect it, its gas cost is constant, and
/// it works on any chain. It does not notice a rotation of the master secret: it keeps accepting the
/// pinned key, even if that was stolen. Deploy a new verifier for the new cluster key.
contract PinnedKeyProofVerifier {
    /// @notice The address of the only key whose proofs are accepted.
    address public immutable clusterKey;
    /// @notice The oldest generation of an app's key that is accepted.
    uint32 public immutable minGeneration;
    /// @notice The EIP-712 domain separator of the cluster's proofs.
    bytes32 public immutable domainSeparator;

    /// @notice The zero address is not a cluster key. A malformed signature would recover to it.
    error ZeroClusterKey();

    /// @param chainId the chain of the cluster's registries, which need not be this one
    /// @param kmsRegistry the cluster's KMSRegistry; it is never called
    constructor(uint256 chainId, address kmsRegistry, address pinnedKey, uint32 oldestGeneration) {
        if (pinnedKey == address(0)) revert ZeroClusterKey();
        clusterKey = pinnedKey;
        minGeneration = oldestGeneration;
        domainSeparator = KeyProofs.domain(chainId, kmsRegistry);
    }

    /// @notice Returns whether the pinned key has signed `key`, and its generation is accepted.
    function verify(KeyProofVerifier.AppKey calldata key, bytes calldata proof) external view returns (bool) {
        return key.generation >= minGeneration && KeyProofs.signer(domainSeparator, key, proof) == clusterKey;
    }

    /// @notice Returns the Ethereum address of a secp256k1 key. It does not verify anything.
    function addressOf(KeyProofVerifier.AppKey calldata key) external pure returns (address) {
        return KeyProofs.addressOf(key);
    }
}
