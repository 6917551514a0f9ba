/**
 * Membership changes: nodes tell each other which memberships they have read, copy the state of
 * former memberships, and retire them. The rules are in {@link io.novakms.quorum.Memberships}.
 *
 * <p>May import the other packages of {@code sync} and the layers below. Must stay out: the gate.
 */
package io.novakms.sync.membership;
