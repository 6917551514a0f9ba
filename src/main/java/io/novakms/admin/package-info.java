/**
 * What an operator can see of this node and make it do: through JMX, and through the signed routes
 * that {@code http} builds on {@link io.novakms.admin.RemoteAdmin}.
 *
 * <p>May import every lower layer. It delegates, and does not decide who may call it.
 */
package io.novakms.admin;
