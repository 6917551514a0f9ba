/** The subcommands of {@code nova-kms custodian}, which check custody files and give shares. */
package io.novakms.cli.custodian;
