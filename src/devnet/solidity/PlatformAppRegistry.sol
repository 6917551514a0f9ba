// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {INovaAppRegistry} from "../../main/solidity/INovaAppRegistry.sol";
import {IOperatorList} from "../../main/solidity/IOperatorList.sol";

/// @title A registry that differs from this project's in the ways that the Nova platform's does
/// @notice getApp returns zeros for an unknown id, an app's contract is set only by createApp, and
/// instances are stopped by updateInstanceStatus. The rules are those of
/// app-registry/src/NovaAppRegistry.sol in sparsity-xyz/nova-stack, commit c620d8e.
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

    error InstanceNotFound();
    error NotInstanceOperator();
    error InvalidStatusTransition();

    uint256 private constant CALLBACK_GAS = 100_000;

    address public immutable owner = msg.sender;

    uint256 private _appCount;
    uint256 private _instanceCount;
    mapping(uint256 appId => App) private _apps;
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

    /// @dev The app's contract gets limited gas, and its failure does not undo the change.
    function _callBack(uint256 appId, bytes memory call) private {
        address dapp = _apps[appId].dappContract;
        if (dapp.code.length == 0) return;
        (bool succeeded,) = dapp.call{gas: CALLBACK_GAS}(call);
        if (!succeeded) emit OperatorCallbackFailed(appId, dapp, "the callback failed");
    }
}
