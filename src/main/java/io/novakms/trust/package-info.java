/**
 * The rule that decides whether a node's store can be trusted: one immutable state, {@link
 * io.novakms.trust.Trust}, and a function from a state and an event to the next state.
 *
 * <p>May import {@code model} and the value types of {@code journal}. Must stay out: I/O, locks and
 * clocks, so that a test can enumerate every sequence of events.
 */
package io.novakms.trust;
