/** The commands {@code policy} and {@code key}, which explain policies and verify key proofs. */
package io.novakms.cli.keys;
