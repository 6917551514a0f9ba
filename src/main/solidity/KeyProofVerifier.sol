// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {ClusterMembers, IClusterAnchor, IInstanceLists} from "./ClusterMembers.sol";

/// @title Verifies that a public key belongs to an app of a Nova KMS cluster
/// @notice The cluster key signs proofs, and the nodes endorse the cluster key. Anyone can submit
/// endorsements. The verifier has no owner, and it reads the master secret's hash and the members
/// from the registries for every proof, so an endorsement ends with its node's membership.
/// It trusts the owner of the app registry, who chooses the members; PinnedKeyProofVerifier does not.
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

    /// @notice The KMSRegistry of the cluster whose proofs are accepted.
    IClusterAnchor public immutable kmsRegistry;
    /// @notice The registry that lists the members: the one that KMSRegistry named at deployment.
    /// @dev It is not read again, because the owner of KMSRegistry can name a registry of their own.
    IInstanceLists public immutable appRegistry;
    /// @notice The app whose instances are the members.
    uint256 public immutable kmsAppId;

    mapping(bytes32 secretHash => mapping(address signer => mapping(address node => Endorsement))) private
        _endorsements;

    event Endorsed(address indexed node, address indexed signer, bytes32 secretHash, uint32 latestGeneration);

    /// @notice There is no contract at `account`.
    error NotAContract(address account);
    /// @notice KMSRegistry has no master secret hash.
    error NoMasterSecretHash();
    /// @notice Signature number `index` is not a current member's endorsement of this statement.
    error NotEndorsedByMember(uint256 index);
    /// @notice KMSRegistry does not name its app registry and its app yet.
    error ClusterNotConfigured();

    constructor(address registry) {
        if (registry.code.length == 0) revert NotAContract(registry);
        kmsRegistry = IClusterAnchor(registry);
        appRegistry = IInstanceLists(kmsRegistry.novaAppRegistry());
        kmsAppId = kmsRegistry.kmsAppId();
        if (address(appRegistry) == address(0) || kmsAppId == 0) revert ClusterNotConfigured();
    }

    /// @notice Records endorsements from `GET /.well-known/cluster-key`. They can be submitted in
    /// any number of transactions, and submitting one again changes nothing.
    function endorse(address signer, uint32 latestGeneration, bytes[] calldata signatures) external {
        bytes32 secretHash = kmsRegistry.masterSecretHash();
        if (secretHash == bytes32(0)) revert NoMasterSecretHash();
        bytes32 digest = _endorsementDigest(secretHash, signer, latestGeneration);
        address[] memory members = ClusterMembers.list(appRegistry, kmsAppId);
        for (uint256 i = 0; i < signatures.length; i++) {
            address node = KeyProofs.recover(digest, signatures[i]);
            if (!ClusterMembers.contains(members, node)) revert NotEndorsedByMember(i);
            _endorsements[secretHash][signer][node] = Endorsement(true, latestGeneration);
            emit Endorsed(node, signer, secretHash, latestGeneration);
        }
    }

    /// @notice Returns whether `proof` proves `key`, and the key is of the latest generation.
    function verify(AppKey calldata key, bytes calldata proof) external view returns (bool) {
        return _hasMajority(_signer(key, proof), key.generation, key.generation);
    }

    /// @notice As `verify`, but accepts every generation from `minGeneration` to the latest.
    function verifyFromGeneration(AppKey calldata key, bytes calldata proof, uint32 minGeneration)
        external
        view
        returns (bool)
    {
        return key.generation >= minGeneration && _hasMajority(_signer(key, proof), key.generation, type(uint32).max);
    }

    /// @notice Returns whether a majority of the current members endorse `signer` as the cluster key.
    function isClusterKey(address signer) external view returns (bool) {
        return _hasMajority(signer, 0, type(uint32).max);
    }

    /// @notice Returns the Ethereum address of a secp256k1 key. It does not verify anything.
    function addressOf(AppKey calldata key) external pure returns (address) {
        return KeyProofs.addressOf(key);
    }

    /// @dev Counts the members that endorse `signer` with a latest generation from `min` to `max`.
    /// Nothing is ever endorsed for the zero hash, so no signer is accepted while the hash is unset.
    function _hasMajority(address signer, uint32 min, uint32 max) private view returns (bool) {
        if (signer == address(0)) return false;
        mapping(address => Endorsement) storage byNode = _endorsements[kmsRegistry.masterSecretHash()][signer];
        address[] memory members = ClusterMembers.list(appRegistry, kmsAppId);
        uint256 votes = 0;
        for (uint256 i = 0; i < members.length; i++) {
            Endorsement memory endorsement = byNode[members[i]];
            uint32 latest = endorsement.latestGeneration;
            if (endorsement.exists && min <= latest && latest <= max) votes++;
        }
        return 2 * votes > members.length;
    }

    function _signer(AppKey calldata key, bytes calldata proof) private view returns (address) {
        return KeyProofs.signer(KeyProofs.domain(block.chainid, address(kmsRegistry)), key, proof);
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

/// @title The signature and the key of a proof, for both verifiers
library KeyProofs {
    bytes32 private constant DOMAIN_TYPE =
        keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
    bytes32 private constant APP_KEY_TYPE = keccak256(
        "AppKey(uint256 appId,string name,string algorithm,bytes publicKey,bytes32 policyHash,uint32 generation)"
    );

    /// @notice The key is not an uncompressed secp256k1 key, so it has no address.
    error NotAnEthereumKey();

    /// @notice Returns the EIP-712 domain separator of a cluster's proofs.
    function domain(uint256 chainId, address kmsRegistry) internal pure returns (bytes32) {
        return keccak256(abi.encode(DOMAIN_TYPE, keccak256("Nova KMS"), keccak256("1"), chainId, kmsRegistry));
    }

    /// @notice Returns the address that signed `key`, or zero if `proof` is malformed.
    function signer(bytes32 domainSeparator, KeyProofVerifier.AppKey calldata key, bytes calldata proof)
        internal
        pure
        returns (address)
    {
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
        return recover(keccak256(bytes.concat(hex"1901", domainSeparator, statement)), proof);
    }

    /// @notice Returns zero for a malformed signature. Nodes' wallets sign with v 0 or 1.
    function recover(bytes32 digest, bytes calldata signature) internal pure returns (address) {
        if (signature.length != 65) return address(0);
        uint8 v = uint8(signature[64]);
        return ecrecover(digest, v < 2 ? v + 27 : v, bytes32(signature[:32]), bytes32(signature[32:64]));
    }

    /// @notice Returns the Ethereum address of a secp256k1 key.
    function addressOf(KeyProofVerifier.AppKey calldata key) internal pure returns (address) {
        bytes calldata point = key.publicKey;
        if (keccak256(bytes(key.algorithm)) != keccak256("secp256k1") || point.length != 65 || point[0] != 0x04) {
            revert NotAnEthereumKey();
        }
        return address(uint160(uint256(keccak256(point[1:]))));
    }
}
