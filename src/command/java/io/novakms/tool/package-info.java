/**
 * Code that the parts of the {@code nova-kms} command share: settings and key files, the terminal,
 * and unauthenticated requests to a node.
 *
 * <p>It is not in the WAR. It may import the WAR's packages below the entry points.
 */
package io.novakms.tool;
