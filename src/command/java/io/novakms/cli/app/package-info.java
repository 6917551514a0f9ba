/** The subcommands that act as an app's instance, with its keys from files. */
package io.novakms.cli.app;
