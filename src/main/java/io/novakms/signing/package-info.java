/**
 * What Ethereum signs, read from JSON: typed data, transactions and authorizations. Input is
 * accepted as Ethereum libraries produce it, and refused if it is ambiguous or incomplete.
 *
 * <p>May import model, crypto, Jackson and {@code org.web3j.rlp}. Must stay out: keys, requests,
 * input and output.
 */
package io.novakms.signing;
