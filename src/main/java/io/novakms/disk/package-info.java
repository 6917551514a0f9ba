/**
 * Files that survive a crash, on a disk that can be slow, hang or fail. {@link
 * io.novakms.disk.NodeFiles} owns those of a running node.
 *
 * <p>May import model and diagnostics. Must stay out: what the files mean.
 */
package io.novakms.disk;
