/**
 * An emulator of the Capsule API, which the enclave runtime offers to an app or node on loopback.
 * {@code nova-kms dev} and the devnet use it. Its keys are in plain memory.
 *
 * <p>It is not part of the WAR, so no package of the node may import it.
 */
package io.novakms.dev.capsule;
