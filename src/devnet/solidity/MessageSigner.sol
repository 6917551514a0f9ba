// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

/// @title A contract that knows who signed a message
/// @notice The devnet's scene asks it, and docs/examples/MessageSigner.sol shows it.
contract MessageSigner {
    /// @notice Who signed `message` as wallets do (EIP-191); zero where that is no signature.
    function signerOf(string calldata message, bytes32 r, bytes32 s, uint8 v) external pure returns (address) {
        bytes memory length = decimal(bytes(message).length);
        bytes32 hash = keccak256(abi.encodePacked("\x19Ethereum Signed Message:\n", length, message));
        return ecrecover(hash, v, r, s);
    }

    function decimal(uint256 number) private pure returns (bytes memory digits) {
        do {
            digits = abi.encodePacked(uint8(48 + number % 10), digits);
            number /= 10;
        } while (number > 0);
    }
}
