/**
 * A custodian's private keys, their file, and the opening and sealing of a share.
 *
 * <p>It is not in the WAR. It may import {@code tool} and the packages below it.
 */
package io.novakms.custodian;
