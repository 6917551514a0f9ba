// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

/// @title A contract with an owner, who changes in two steps
/// @notice Ownership is offered, and taken over by who was meant: a mistyped address gets nothing.
abstract contract Owned {
    /// @notice Who administers this contract.
    address public owner;

    /// @notice Who becomes the owner on accepting; zero where nobody was offered that.
    address public pendingOwner;

    event OwnershipOffered(address indexed owner, address indexed candidate);
    event OwnershipTransferred(address indexed previousOwner, address indexed newOwner);

    /// @notice Only the owner may do this.
    error NotOwner();
    /// @notice Only the wallet that ownership was offered to may accept it.
    error NotPendingOwner();

    modifier onlyOwner() {
        if (msg.sender != owner) revert NotOwner();
        _;
    }

    /// @notice Makes the deployer the owner.
    constructor() {
        owner = msg.sender;
        emit OwnershipTransferred(address(0), msg.sender);
    }

    /// @notice Offers ownership to `candidate`, who has to accept it; zero withdraws an offer.
    function transferOwnership(address candidate) external onlyOwner {
        pendingOwner = candidate;
        emit OwnershipOffered(msg.sender, candidate);
    }

    /// @notice Takes over the ownership that was offered to the caller.
    function acceptOwnership() public virtual {
        if (msg.sender != pendingOwner) revert NotPendingOwner();
        emit OwnershipTransferred(owner, msg.sender);
        owner = msg.sender;
        pendingOwner = address(0);
    }
}
