/**
 * Grants as values: their rights, their terms and the token that carries them
 * (docs/design/protocol.md, section 23). The list of an app's admins is here too.
 *
 * <p>May import {@code model}, {@code config} and {@code crypto}. State and HTTP must stay out.
 */
package io.novakms.grant;
