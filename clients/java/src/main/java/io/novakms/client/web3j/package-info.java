/**
 * Connects web3j to signing keys of the cluster. This is the only package that needs web3j, and it
 * uses only the client's public API.
 */
package io.novakms.client.web3j;
