/**
 * Rotation of the master secret (extensions, section 14): the candidates that a node holds, its
 * answers to the node that prepares a rotation, and that node's operations.
 *
 * <p>May import the packages up to {@code secret.custody}. Must stay out: the gate, and HTTP
 * details.
 */
package io.novakms.secret.rotation;
