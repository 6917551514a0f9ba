package io.novakms.node;

import java.util.function.Consumer;

/**
 * One piece of a node's periodic work. {@code NodeDuties} lists them all.
 *
 * @param when the condition under which a tick runs it
 * @param name what it does, as the manual's page on the architecture lists it
 * @param work does what is due, in bounded time
 */
public record Duty(When when, String name, Consumer<TickFindings> work) {
  /** The conditions of duties, in the order in which a tick reaches them. */
  public enum When {
    /** Every tick, before it reads the chain. Nothing is known yet. */
    TICK_BEGINS,
    /** The registry does not list this node as a member. The members are known; the tick ends. */
    NOT_A_MEMBER,
    /** The registry lists this node as a member. The members are known. */
    MEMBER,
    /** The master secret and the clock are verified, and the gate has not been opened yet. */
    SECRET_VERIFIED,
    /** Nothing is missing, so the gate is open unless an operator has drained the node. */
    READY,
    /**
     * Every tick, even one that failed, hung or found no thread. Nothing is known, and the duty
     * must return at once, because it runs under the lock of the {@link Heartbeat}.
     */
    TICK_ENDED
  }
}
