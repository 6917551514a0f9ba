/**
 * The {@code nova-kms} command: its subcommands, their shared options, and their output.
 *
 * <p>May import every other package. It is not part of the WAR, so no package of the node may
 * import it.
 */
package io.novakms.cli;
