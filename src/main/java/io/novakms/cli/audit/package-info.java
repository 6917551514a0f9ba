/** The subcommand that reads audit events from the servers' log files. It calls no node. */
package io.novakms.cli.audit;
