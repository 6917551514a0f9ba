package io.novakms.client;

import java.math.BigInteger;
import java.util.Optional;

/**
 * What a verified {@link KeyProof} states. Compare the policy with the one that you expect.
 *
 * @param appId the app that holds the key
 * @param name the key's name in that app
 * @param publicKey the public key, with its address for secp256k1
 * @param policyHash the hash of the key's policy; empty if the key is unrestricted
 * @param policy the policy, if the proof includes its text
 * @param generation the generation of the master secret from which the key is derived
 */
public record VerifiedKey(
    BigInteger appId,
    String name,
    PublicKey publicKey,
    Optional<String> policyHash,
    Optional<Policy> policy,
    int generation) {}
