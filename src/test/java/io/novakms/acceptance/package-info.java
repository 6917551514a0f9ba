/**
 * The WAR as it was built, on every server that it is for: the same tests, through one {@link
 * io.novakms.acceptance.ServerUnderTest driver} for each.
 *
 * <p>A test that is to hold on every server is a {@code default} method of one of the {@code
 * ...Contract} interfaces. {@link io.novakms.acceptance.ServerContract} implements those of what
 * servers do each in their own way, and runs on all of them in each build; {@link
 * io.novakms.acceptance.AcceptanceContract} implements all, and runs in each build on Payara Micro,
 * elsewhere with the tests that have the tag {@code ci}.
 */
package io.novakms.acceptance;
