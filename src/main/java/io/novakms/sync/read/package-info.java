/**
 * Fresh reads and lists: a majority of the members confirms this node's copy before it is served.
 *
 * <p>May import {@code sync.claim} and the layers below it. Nothing here makes a promise, so that
 * readers never stand in the way of a write.
 */
package io.novakms.sync.read;
