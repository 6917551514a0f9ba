package io.novakms.registry.rpc;

import java.time.Duration;
import java.util.Optional;

/**
 * A provider that has not agreed with the majority for some time. All components may be published.
 *
 * @param position its place in {@code NODE_URL}, from 1
 * @param domain its address, or the end of its host's name
 * @param cause what it did last
 * @param sinceAgreement the time since it last agreed; empty if it never has in this process
 */
public record ProviderDissent(
    int position, String domain, Cause cause, Optional<Duration> sinceAgreement) {
  /** How a provider differs from the majority. */
  public enum Cause {
    /** It can't be reached, is silent, or returns errors. */
    NO_ANSWER,
    /** Its newest block is far behind. */
    OLD_BLOCKS,
    /** It returns another block of the same height, or other results. */
    OTHER_ANSWERS
  }
}
