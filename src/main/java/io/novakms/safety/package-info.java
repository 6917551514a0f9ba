/**
 * The rules by which {@code nova-kms cluster check} and {@code init} find unsafe settings and
 * machines. Their findings are for operators only, and must stay out of all public routes.
 *
 * <p>May import the packages from model to node.
 */
package io.novakms.safety;
