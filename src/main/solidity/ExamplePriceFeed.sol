// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {KeyProofVerifier} from "./KeyProofVerifier.sol";

/// @title An example of a contract that accepts calls only from one app's key
contract ExamplePriceFeed {
    KeyProofVerifier public immutable verifier;
    uint256 public immutable appId;
    bytes32 public immutable policyHash;
    uint256 public price;

    error NotTheAppsKey();

    /// @param clusterVerifier a KeyProofVerifier, or the address of a PinnedKeyProofVerifier
    /// @param keyPolicyHash the hash of the key's policy, or zero for a key without a policy
    constructor(KeyProofVerifier clusterVerifier, uint256 trustedAppId, bytes32 keyPolicyHash) {
        verifier = clusterVerifier;
        appId = trustedAppId;
        policyHash = keyPolicyHash;
    }

    /// @notice Sets the price. The sender must be the app's key "reporter" of the latest generation.
    function report(uint256 newPrice, bytes calldata publicKey, uint32 generation, bytes calldata proof) external {
        KeyProofVerifier.AppKey memory key =
            KeyProofVerifier.AppKey(appId, "reporter", "secp256k1", publicKey, policyHash, generation);
        // A proof is public, so it says nothing about the sender without the first check.
        if (verifier.addressOf(key) != msg.sender || !verifier.verify(key, proof)) revert NotTheAppsKey();
        price = newPrice;
    }
}
