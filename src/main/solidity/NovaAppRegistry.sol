// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {AppRegistryBase} from "./AppRegistryBase.sol";

/// @title A NovaAppRegistry of one's own
/// @notice For clusters that don't live on the Nova platform. AppRegistryBase says who may do what.
/// For what it does not know it answers with a record of id 0.
///
/// When the registry changes hands, the apps of its former owner go to the new one. Their owner is
/// computed when it is read, so that a handover costs the same gas for any number of apps.
contract NovaAppRegistry is AppRegistryBase {
    /// @notice How often the registry has changed hands.
    uint256 public handoverCount;

    /// @dev The number of the last handover in which a wallet gave up the registry, or zero.
    mapping(address wallet => uint256 handover) private _leftAt;

    /// @dev The value of handoverCount when an app got the owner that its record names.
    mapping(uint256 appId => uint256 handovers) private _assignedAt;

    /// @notice One app was moved. Apps that follow the registry have only its OwnershipTransferred.
    event AppTransferred(uint256 indexed appId, address indexed previousOwner, address indexed newOwner);

    /// @notice Takes over the registry, and every app of its former owner.
    function acceptOwnership() public override {
        address former = owner;
        super.acceptOwnership();
        _leftAt[former] = ++handoverCount;
    }

    /// @inheritdoc AppRegistryBase
    function registerApp(address appOwner, address dappContract, string calldata metadataUri, address appWallet)
        public
        override
        returns (uint256 appId)
    {
        appId = super.registerApp(appOwner, dappContract, metadataUri, appWallet);
        _assignedAt[appId] = handoverCount;
    }

    /// @notice Gives one app to `newOwner` at once. The registry's owner can correct a mistake.
    function transferApp(uint256 appId, address newOwner) external onlyOwner {
        if (newOwner == address(0)) revert ZeroAddress();
        emit AppTransferred(appId, _ownerOf(appId), newOwner);
        _apps[appId].owner = newOwner;
        _assignedAt[appId] = handoverCount;
    }

    /// @notice The app `appId`; reverts where there is none.
    function getApp(uint256 appId) external view returns (AppRecord memory app) {
        app = _app(appId);
        app.owner = _ownerOf(appId);
    }

    /// @notice The wallets of the app's ACTIVE instances, in no particular order.
    function getActiveInstances(uint256 appId) external view returns (address[] memory wallets) {
        uint256[] storage active = _activeInstances[appId];
        wallets = new address[](active.length);
        for (uint256 i = 0; i < wallets.length; i++) {
            wallets[i] = _instances[active[i]].teeWalletAddress;
        }
    }

    function getVersion(uint256 appId, uint256 versionId) external view override returns (Version memory) {
        return _versions[appId][versionId];
    }

    function getInstanceByWallet(address wallet) external view override returns (Instance memory) {
        return _instances[_instanceOfWallet[wallet]];
    }

    /// @dev An app that has followed one handover belongs to the registry's owner, and so follows all later ones.
    function _ownerOf(uint256 appId) private view returns (address) {
        address named = _app(appId).owner;
        return _leftAt[named] > _assignedAt[appId] ? owner : named;
    }
}
