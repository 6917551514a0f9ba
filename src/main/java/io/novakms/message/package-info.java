/**
 * The requests and answers of {@code POST /sync} (protocol, section 7): one record for each, which
 * reads, checks and writes it.
 *
 * <p>May import model, crypto, store and quorum. Must stay out: what a request does, and who sends
 * it.
 */
package io.novakms.message;
