// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {INovaAppRegistry} from "../../main/solidity/INovaAppRegistry.sol";
import {IOperatorList} from "../../main/solidity/IOperatorList.sol";

/// @title A registry that differs from this project's in the ways that the Nova platform's does
/// @notice getApp returns zeros for an unknown id, an app's contract is set only by createApp, and
/// instances are stopped by updateInstanceStatus. The rules are those of
/// app-registry/src/NovaAppRegistry.sol in sparsity-xyz/nova-stack, commit c620d8e. Those for the
/// statuses of apps and versions are from the platform's published contract LegacyNovaAppRegistryV0.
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

    event OperatorCallbackFailed(uint256 indexed appId, address indexed dappContract, string reason);

    error AppNotFound();
    error VersionNotFound();
    error NotAppOwner();
    error InstanceNotFound();
    error NotInstanceOperator();
    error InvalidStatusTransition();

    uint256 private constant CALLBACK_GAS = 100_000;
    uint8 private constant REVOKED = 2;

    address public immutable owner = msg.sender;

    uint256 private _appCount;
    uint256 private _instanceCount;
    mapping(uint256 appId => App) private _apps;
    mapping(uint256 appId => uint8 status) private _statusOfOnlyVersion;
    mapping(uint256 appId => uint256[]) private _instancesOfApp;
    mapping(uint256 instanceId => INovaAppRegistry.Instance) private _instances;
    mapping(address wallet => uint256 instanceId) private _instanceOfWallet;

    function createApp(bytes32 teeArch, address dappContract, string calldata metadataUri) external {
        uint256 id = ++_appCount;
        _apps[id] = App(id, msg.sender, teeArch, dappContract, metadataUri, 1, block.timestamp, 0, address(0));
    }

    /// @notice Stands in for the platform's registration by attestation.
    function addInstance(uint256 appId, address wallet) external {
        uint256 id = ++_instanceCount;
        INovaAppRegistry.Instance storage instance = _instances[id];
        instance.id = id;
        instance.appId = appId;
        instance.versionId = 1;
        instance.operator = _apps[appId].owner;
        instance.teeWalletAddress = wallet;
        instance.zkVerified = true;
        _instanceOfWallet[wallet] = id;
        _instancesOfApp[appId].push(id);
        _callBack(appId, abi.encodeCall(IOperatorList.addOperator, (wallet, appId, 1, id)));
    }

    function updateInstanceStatus(uint256 instanceId, uint8 status) external {
        INovaAppRegistry.Instance storage instance = _instances[instanceId];
        if (instance.id == 0) revert InstanceNotFound();
        uint256 appId = instance.appId;
        bool isAllowed = msg.sender == instance.operator || msg.sender == _apps[appId].owner || msg.sender == owner;
        if (!isAllowed) revert NotInstanceOperator();
        // An instance leaves the status ACTIVE once, and never returns to it.
        if (instance.status != 0 || status == 0) revert InvalidStatusTransition();
        instance.status = status;
        _callBack(appId, abi.encodeCall(IOperatorList.removeOperator, (instance.teeWalletAddress, appId, 1, instanceId)));
    }

    function updateAppStatus(uint256 appId, uint8 status) external {
        App storage app = _known(appId);
        bool isAllowed;
        if (msg.sender == owner) {
            // The platform revokes, and lifts a revocation only as far as INACTIVE.
            isAllowed = status == REVOKED || (app.status == REVOKED && status == 1);
        } else {
            if (msg.sender != app.owner) revert NotAppOwner();
            isAllowed = app.status != REVOKED && status < REVOKED;
        }
        if (!isAllowed) revert InvalidStatusTransition();
        app.status = status;
    }

    function deprecateVersion(uint256 appId, uint256 versionId) external {
        _setVersionStatus(appId, versionId, 1, false);
    }

    function revokeVersion(uint256 appId, uint256 versionId) external {
        _setVersionStatus(appId, versionId, REVOKED, msg.sender == owner);
    }

    function getVersion(uint256 appId, uint256 versionId) external view returns (INovaAppRegistry.Version memory found) {
        if (versionId == 1 && _apps[appId].appId != 0) {
            found.id = 1;
            found.versionName = "1.0.0";
            found.status = _statusOfOnlyVersion[appId];
        }
    }

    function getApp(uint256 appId) external view returns (App memory) {
        return _apps[appId];
    }

    function getAppCount() external view returns (uint256) {
        return _appCount;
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

    function _known(uint256 appId) private view returns (App storage app) {
        app = _apps[appId];
        if (app.appId == 0) revert AppNotFound();
    }

    function _setVersionStatus(uint256 appId, uint256 versionId, uint8 status, bool isPrivileged) private {
        if (msg.sender != _known(appId).owner && !isPrivileged) revert NotAppOwner();
        if (versionId != 1) revert VersionNotFound();
        _statusOfOnlyVersion[appId] = status;
    }

    /// @dev The app's contract gets limited gas, and its failure does not undo the change.
    function _callBack(uint256 appId, bytes memory call) private {
        address dapp = _apps[appId].dappContract;
        if (dapp.code.length == 0) return;
        (bool succeeded,) = dapp.call{gas: CALLBACK_GAS}(call);
        if (!succeeded) emit OperatorCallbackFailed(appId, dapp, "the callback failed");
    }
}
