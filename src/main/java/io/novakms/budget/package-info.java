/**
 * The budgets of key policies (extensions, section 16): one replicated ledger for each key, which
 * records what the key has signed for within each budget's window.
 *
 * <p>May import {@code policy}, {@code sync.claim} and the packages below them. Signing and HTTP
 * must stay out.
 */
package io.novakms.budget;
