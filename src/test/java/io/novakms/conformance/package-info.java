/**
 * The conformance kit: finds out whether a client believes the right answers and no others ({@code
 * docs/reference/conformance.md}). Its honest nodes are the product's, from the routes down, in
 * this process; lies and troubles are played in front of them.
 */
package io.novakms.conformance;
