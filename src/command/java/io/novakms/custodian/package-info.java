/**
 * The work of {@code nova-kms custodian}: creates a key, checks custody files, and gives a share to
 * a node.
 *
 * <p>It is not in the WAR. It may import {@code tool} and the packages below it.
 */
package io.novakms.custodian;
