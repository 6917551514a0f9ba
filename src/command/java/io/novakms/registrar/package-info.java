/**
 * The work of {@code nova-kms registry}: deploys the two contracts, and registers nodes and apps.
 *
 * <p>It is not in the WAR. It may import {@code tool} and the packages below it.
 */
package io.novakms.registrar;
