/**
 * Applies the rule of {@code trust} to a running node, and keeps the node's debt on its disks.
 *
 * <p>May import the packages up to {@code sync}. Must stay out: decisions, which belong to {@code
 * trust}, and the gate.
 */
package io.novakms.debt;
