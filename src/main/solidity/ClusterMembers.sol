// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {INovaAppRegistry, INSTANCE_ACTIVE, VERSION_ENROLLED} from "./INovaAppRegistry.sol";

uint8 constant VERSION_DEPRECATED = 1;

/// @title What a verifier reads from KMSRegistry
interface IClusterAnchor {
    function masterSecretHash() external view returns (bytes32);
    function kmsAppId() external view returns (uint256);
    function novaAppRegistry() external view returns (address);
}

/// @title The functions of NovaAppRegistry that list an app's instances
interface IInstanceLists is INovaAppRegistry {
    /// @dev The leading members of the registry's struct, which all its versions share.
    struct App {
        uint256 id;
        address owner;
        bytes32 teeArch;
        address dappContract;
        string metadataUri;
        uint256 latestVersionId;
    }

    function getApp(uint256 appId) external view returns (App memory);
    function getActiveInstances(uint256 appId) external view returns (address[] memory);
    function getInstancesForVersion(uint256 appId, uint256 versionId) external view returns (uint256[] memory);
    function getInstance(uint256 instanceId) external view returns (Instance memory);
}

/// @title The current members of a cluster
/// @notice A member is an ACTIVE, verified instance of the KMS's app on a version that is not revoked.
/// @dev KMSRegistry's operator list is not used: it ignores `zkVerified`, and it stays empty or
/// incomplete unless NovaAppRegistry calls back. A record that can't be read reverts instead of being
/// skipped, so that a caller can't shrink the majority by supplying too little gas.
library ClusterMembers {
    /// @notice Returns each member's wallet once.
    function list(IInstanceLists registry, uint256 appId) internal view returns (address[] memory members) {
        address[] memory candidates;
        try registry.getActiveInstances(appId) returns (address[] memory active) {
            candidates = active;
        } catch {
            // Older registries lack the function.
            candidates = _activeByVersion(registry, appId);
        }
        for (uint256 i = 0; i < candidates.length; i++) {
            if (!contains(members, candidates[i]) && _isMember(registry, appId, candidates[i])) {
                members = _append(members, candidates[i]);
            }
        }
    }

    function contains(address[] memory wallets, address wallet) internal pure returns (bool) {
        for (uint256 i = 0; i < wallets.length; i++) {
            if (wallets[i] == wallet) return true;
        }
        return false;
    }

    function _activeByVersion(IInstanceLists registry, uint256 appId) private view returns (address[] memory wallets) {
        uint256 latest = registry.getApp(appId).latestVersionId;
        for (uint256 version = 1; version <= latest; version++) {
            uint256[] memory ids = registry.getInstancesForVersion(appId, version);
            for (uint256 i = 0; i < ids.length; i++) {
                INovaAppRegistry.Instance memory instance = registry.getInstance(ids[i]);
                if (instance.status == INSTANCE_ACTIVE) wallets = _append(wallets, instance.teeWalletAddress);
            }
        }
    }

    function _isMember(IInstanceLists registry, uint256 appId, address wallet) private view returns (bool) {
        INovaAppRegistry.Instance memory instance = registry.getInstanceByWallet(wallet);
        if (
            wallet == address(0) || instance.id == 0 || instance.teeWalletAddress != wallet || instance.appId != appId
                || instance.status != INSTANCE_ACTIVE || !instance.zkVerified
        ) return false;
        INovaAppRegistry.Version memory version = registry.getVersion(appId, instance.versionId);
        return version.id == instance.versionId
            && (version.status == VERSION_ENROLLED || version.status == VERSION_DEPRECATED);
    }

    function _append(address[] memory wallets, address wallet) private pure returns (address[] memory longer) {
        longer = new address[](wallets.length + 1);
        for (uint256 i = 0; i < wallets.length; i++) {
            longer[i] = wallets[i];
        }
        longer[wallets.length] = wallet;
    }
}
