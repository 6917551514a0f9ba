/**
 * What the cluster remembers about apps: which app has each id, which ids were assigned before the
 * first rotation, and which removals it has seen (docs/design/keys.md). All are key records, so
 * they can only refuse.
 */
package io.novakms.keys.apps;
