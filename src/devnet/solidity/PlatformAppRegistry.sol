// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {INovaAppRegistry} from "../../main/solidity/INovaAppRegistry.sol";

/// @title A registry that differs from this project's in the ways that the Nova platform's does
/// @notice getApp returns zeros for an unknown id, an app's contract is set only by createApp, and
/// instances are stopped by updateInstanceStatus. Who may stop one is an assumption: the app's owner.
contract PlatformAppRegistry {
    struct App {
        uint256 appId;
        address owner;
        bytes32 teeArch;
        address dappContract;
        string metadataUri;
        uint256 latestVersionId;
        uint256 createdAt;
        uint8 status;
        address appWallet;
    }

    uint256 private _appCount;
    uint256 private _instanceCount;
    mapping(uint256 appId => App) private _apps;
    mapping(uint256 appId => uint256[]) private _instancesOfApp;
    mapping(uint256 instanceId => INovaAppRegistry.Instance) private _instances;
    mapping(address wallet => uint256 instanceId) private _instanceOfWallet;

    function createApp(address dappContract, string calldata metadataUri) external {
        uint256 id = ++_appCount;
        _apps[id] = App(id, msg.sender, "", dappContract, metadataUri, 1, block.timestamp, 0, address(0));
    }

    /// @notice Stands in for the platform's registration by attestation.
    function addInstance(uint256 appId, address wallet) external {
        uint256 id = ++_instanceCount;
        INovaAppRegistry.Instance storage instance = _instances[id];
        instance.id = id;
        instance.appId = appId;
        instance.versionId = 1;
        instance.teeWalletAddress = wallet;
        instance.zkVerified = true;
        _instanceOfWallet[wallet] = id;
        _instancesOfApp[appId].push(id);
    }

    function updateInstanceStatus(uint256 instanceId, uint8 status) external {
        require(msg.sender == _apps[_instances[instanceId].appId].owner, "not authorized");
        _instances[instanceId].status = status;
    }

    function getApp(uint256 appId) external view returns (App memory) {
        return _apps[appId];
    }

    function getInstance(uint256 instanceId) external view returns (INovaAppRegistry.Instance memory) {
        return _instances[instanceId];
    }

    function getInstanceByWallet(address wallet) external view returns (INovaAppRegistry.Instance memory) {
        return _instances[_instanceOfWallet[wallet]];
    }

    function getInstancesForVersion(uint256 appId, uint256) external view returns (uint256[] memory) {
        return _instancesOfApp[appId];
    }
}
