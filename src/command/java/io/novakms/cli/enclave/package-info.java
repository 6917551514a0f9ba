/** The subcommand that compares two builds of an enclave, and the file formats that it reads. */
package io.novakms.cli.enclave;
