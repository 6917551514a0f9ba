/**
 * The signed statements by which an outsider verifies that a key belongs to an app: the cluster
 * key's proof of an app's key, and a node's endorsement of the cluster key. Their formats must
 * never change.
 *
 * <p>May import model, crypto, signing and Jackson. Must stay out: requests, input and output.
 */
package io.novakms.proof;
