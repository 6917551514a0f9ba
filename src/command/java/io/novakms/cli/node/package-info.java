/** {@code nova-kms node} and {@code nova-kms cluster}: what operators do with running nodes. */
package io.novakms.cli.node;
