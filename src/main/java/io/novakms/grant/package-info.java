/**
 * Grants as values: their rights, their terms and the token that carries them
 * (docs/design/protocol.md, section 23).
 *
 * <p>May import {@code model} and {@code crypto}. State and HTTP must stay out.
 */
package io.novakms.grant;
