/**
 * Calls nodes as an app or as a person, for the {@code nova-kms} command and the local network. It
 * is built from the node's own cryptography and is not part of the WAR. Apps use the client
 * libraries instead.
 */
package io.novakms.caller;
