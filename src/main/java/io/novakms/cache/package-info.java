/** Bounded caches that start no thread. May import {@code model}. */
package io.novakms.cache;
