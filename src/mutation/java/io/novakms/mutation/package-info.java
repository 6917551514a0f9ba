/** Removes safeguards with PIT, one at a time, and reports those that no unit test misses. */
package io.novakms.mutation;
