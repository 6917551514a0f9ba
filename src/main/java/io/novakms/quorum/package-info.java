/**
 * The quorum rules: how many members hold a write, and how many confirm that a key has no value;
 * and the incarnations of members, by which they count.
 *
 * <p>May import the rooms from model to trust. Must stay out: messages and threads; the rules are
 * pure, so that a model can explore them.
 */
package io.novakms.quorum;
