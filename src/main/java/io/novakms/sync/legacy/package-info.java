/**
 * What is there for legacy members alone: native nodes, and those of releases that can't be asked
 * for what they hold. It can go as a whole once no cluster has any.
 *
 * <p>May import {@code sync}, {@code sync.snapshot} and the rooms above them; others use it through
 * {@link io.novakms.sync.legacy.LegacyMembers} and its handler of snapshots.
 */
package io.novakms.sync.legacy;
