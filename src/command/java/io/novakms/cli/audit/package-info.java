/** The subcommand that reads audit events from files, and judges whether any are missing. */
package io.novakms.cli.audit;
