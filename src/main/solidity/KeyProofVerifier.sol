// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {ClusterMembers, IClusterAnchor} from "./ClusterMembers.sol";

/// @title Verifies that a public key belongs to an app of a Nova KMS cluster
/// @notice The cluster key signs proofs, and the nodes endorse the cluster key. Anyone can submit
/// endorsements. The verifier has no owner, and it reads the master secret's hash and the members
/// from the registries for every proof, so an endorsement ends with its node's membership.
contract KeyProofVerifier {
    /// @notice The statement that a proof signs: the response of `POST /kms/public-key`.
    struct AppKey {
        uint256 appId;
        string name;
        string algorithm;
        bytes publicKey;
        /// Zero if the key has no policy.
        bytes32 policyHash;
        uint32 generation;
    }

    struct Endorsement {
        bool exists;
        uint32 latestGeneration;
    }

    bytes32 private constant DOMAIN_TYPE =
        keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
    bytes32 private constant APP_KEY_TYPE = keccak256(
        "AppKey(uint256 appId,string name,string algorithm,bytes publicKey,bytes32 policyHash,uint32 generation)"
    );

    /// @notice The KMSRegistry of the cluster whose proofs are accepted.
    IClusterAnchor public immutable kmsRegistry;

    mapping(bytes32 secretHash => mapping(address signer => mapping(address node => Endorsement))) private
        _endorsements;

    event Endorsed(address indexed node, address indexed signer, bytes32 secretHash, uint32 latestGeneration);

    /// @notice There is no contract at `account`.
    error NotAContract(address account);
    /// @notice KMSRegistry has no master secret hash.
    error NoMasterSecretHash();
    /// @notice Signature number `index` is not a current member's endorsement of this statement.
    error NotEndorsedByMember(uint256 index);
    /// @notice The key is not an uncompressed secp256k1 key, so it has no address.
    error NotAnEthereumKey();

    constructor(address registry) {
        if (registry.code.length == 0) revert NotAContract(registry);
        kmsRegistry = IClusterAnchor(registry);
    }

    /// @notice Records endorsements from `GET /.well-known/cluster-key`. They can be submitted in
    /// any number of transactions, and submitting one again changes nothing.
    function endorse(address signer, uint32 latestGeneration, bytes[] calldata signatures) external {
        bytes32 secretHash = kmsRegistry.masterSecretHash();
        if (secretHash == bytes32(0)) revert NoMasterSecretHash();
        bytes32 digest = _endorsementDigest(secretHash, signer, latestGeneration);
        address[] memory members = ClusterMembers.list(kmsRegistry);
        for (uint256 i = 0; i < signatures.length; i++) {
            address node = _recover(digest, signatures[i]);
            if (!ClusterMembers.contains(members, node)) revert NotEndorsedByMember(i);
            _endorsements[secretHash][signer][node] = Endorsement(true, latestGeneration);
            emit Endorsed(node, signer, secretHash, latestGeneration);
        }
    }

    /// @notice Returns whether `proof` proves `key`, and the key is of the latest generation.
    function verify(AppKey calldata key, bytes calldata proof) external view returns (bool) {
        return _hasMajority(_recover(_proofDigest(key), proof), key.generation);
    }

    /// @notice As `verify`, but accepts every generation from `minGeneration` on.
    function verifyFromGeneration(AppKey calldata key, bytes calldata proof, uint32 minGeneration)
        external
        view
        returns (bool)
    {
        return key.generation >= minGeneration && _hasMajority(_recover(_proofDigest(key), proof), type(uint32).max);
    }

    /// @notice Returns whether a majority of the current members endorse `signer` as the cluster key.
    function isClusterKey(address signer) external view returns (bool) {
        return _hasMajority(signer, type(uint32).max);
    }

    /// @notice Returns the Ethereum address of a secp256k1 key. It does not verify anything.
    function addressOf(AppKey calldata key) external pure returns (address) {
        bytes calldata point = key.publicKey;
        if (keccak256(bytes(key.algorithm)) != keccak256("secp256k1") || point.length != 65 || point[0] != 0x04) {
            revert NotAnEthereumKey();
        }
        return address(uint160(uint256(keccak256(point[1:]))));
    }

    /// @dev Counts the members that endorse `signer` and know no generation after `generation`.
    /// Nothing is ever endorsed for the zero hash, so no signer is accepted while the hash is unset.
    function _hasMajority(address signer, uint32 generation) private view returns (bool) {
        if (signer == address(0)) return false;
        mapping(address => Endorsement) storage byNode = _endorsements[kmsRegistry.masterSecretHash()][signer];
        address[] memory members = ClusterMembers.list(kmsRegistry);
        uint256 votes = 0;
        for (uint256 i = 0; i < members.length; i++) {
            Endorsement memory endorsement = byNode[members[i]];
            if (endorsement.exists && endorsement.latestGeneration <= generation) votes++;
        }
        return 2 * votes > members.length;
    }

    function _proofDigest(AppKey calldata key) private view returns (bytes32) {
        bytes32 domain =
            keccak256(abi.encode(DOMAIN_TYPE, keccak256("Nova KMS"), keccak256("1"), block.chainid, kmsRegistry));
        bytes32 statement = keccak256(
            abi.encode(
                APP_KEY_TYPE,
                key.appId,
                keccak256(bytes(key.name)),
                keccak256(bytes(key.algorithm)),
                keccak256(key.publicKey),
                key.policyHash,
                key.generation
            )
        );
        return keccak256(bytes.concat(hex"1901", domain, statement));
    }

    function _endorsementDigest(bytes32 secretHash, address signer, uint32 latestGeneration)
        private
        view
        returns (bytes32)
    {
        bytes memory text = bytes.concat("NovaKMS:ClusterKey:", _decimal(block.chainid));
        text = bytes.concat(text, ":0x", _hex(abi.encodePacked(kmsRegistry)));
        text = bytes.concat(text, ":0x", _hex(abi.encodePacked(secretHash)));
        text = bytes.concat(text, ":0x", _hex(abi.encodePacked(signer)));
        text = bytes.concat(text, ":", _decimal(latestGeneration));
        return keccak256(bytes.concat("\x19Ethereum Signed Message:\n", _decimal(text.length), text));
    }

    /// @dev Returns zero for a malformed signature. Nodes' wallets sign with v 0 or 1.
    function _recover(bytes32 digest, bytes calldata signature) private pure returns (address) {
        if (signature.length != 65) return address(0);
        uint8 v = uint8(signature[64]);
        return ecrecover(digest, v < 2 ? v + 27 : v, bytes32(signature[:32]), bytes32(signature[32:64]));
    }

    function _decimal(uint256 number) private pure returns (bytes memory digits) {
        do {
            digits = abi.encodePacked(uint8(48 + number % 10), digits);
            number /= 10;
        } while (number > 0);
    }

    function _hex(bytes memory data) private pure returns (bytes memory digits) {
        bytes16 alphabet = "0123456789abcdef";
        digits = new bytes(2 * data.length);
        for (uint256 i = 0; i < data.length; i++) {
            digits[2 * i] = alphabet[uint8(data[i]) >> 4];
            digits[2 * i + 1] = alphabet[uint8(data[i]) & 0x0f];
        }
    }
}
