/**
 * What outlives the process: a log of sealed records on disk, in segments. All access to the log
 * goes through {@link io.novakms.disk.Disk}; threads, time and randomness are passed in.
 *
 * <p>May import model, diagnostics, config, crypto, store and disk. Must stay out: {@code
 * jakarta.*}, the network, and any decision which record wins.
 */
package io.novakms.journal;
