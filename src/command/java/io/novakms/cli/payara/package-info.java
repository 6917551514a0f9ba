/**
 * The extension that the launchers add to Payara, for faults that occur before any code of the WAR
 * runs or that concern the whole JVM. The build packs it into {@code
 * server-config/payara/nova-kms-payara.jar}, so it may import nothing but the JDK.
 */
package io.novakms.cli.payara;
