/** Asks questions at the user's terminal. This is the only package that uses JLine. */
package io.novakms.cli.prompt;
