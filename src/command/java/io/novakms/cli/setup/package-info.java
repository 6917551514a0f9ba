/** The subcommands that create the directories of nodes and apps, and run a node from one. */
package io.novakms.cli.setup;
