/**
 * The client that apps install: {@link io.novakms.client.NovaKms} asks a cluster for keys, values
 * and signatures, and believes only what its nodes prove.
 *
 * <p>It uses none of the node's code, and needs only Jackson and Bouncy Castle. CDI and
 * MicroProfile Config are optional.
 */
package io.novakms.client;
