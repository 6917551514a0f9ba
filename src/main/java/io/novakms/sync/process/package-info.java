/**
 * Lets at most one process count for a wallet, and ends the incarnation of a member that was
 * started from an old copy of its journal (docs/design/replication.md).
 *
 * <p>May import {@code sync} and the layers below. Must stay out: the gate.
 */
package io.novakms.sync.process;
