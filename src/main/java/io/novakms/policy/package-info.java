/**
 * Key policies: parsing, the normal form and its hash, and evaluation. The hash is an input of the
 * key derivation, so the normal form of an accepted policy must never change.
 *
 * <p>May import model, config, crypto, signing and Jackson. Must stay out: keys, clocks, requests,
 * input and output.
 */
package io.novakms.policy;
