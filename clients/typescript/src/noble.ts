// The only module that imports the noble libraries. They have only ES modules, which Jest can't load
// without a configuration. The CommonJS build therefore replaces this module with a bundle.
export { ed25519 } from '@noble/curves/ed25519.js';
export { p256, p384 } from '@noble/curves/nist.js';
export { secp256k1 } from '@noble/curves/secp256k1.js';
export { hkdf } from '@noble/hashes/hkdf.js';
export { sha256 } from '@noble/hashes/sha2.js';
export { keccak_256 } from '@noble/hashes/sha3.js';
export { concatBytes } from '@noble/hashes/utils.js';
export { ml_dsa65, ml_dsa87 } from '@noble/post-quantum/ml-dsa.js';
export { ml_kem1024 } from '@noble/post-quantum/ml-kem.js';
