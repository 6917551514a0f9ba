/**
 * {@code nova-kms dev}: one real node on an embedded server, with a built-in registry and emulated
 * apps, all on loopback. Its keys are not secret.
 *
 * <p>It is not part of the WAR, so no package of the node may import it.
 */
package io.novakms.dev;
