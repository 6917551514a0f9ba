package io.novakms.caller;

import io.novakms.model.Ticker;
import io.novakms.tool.ChannelUse;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides whether the next request to one node uses its channel, opens one, or uses an envelope.
 * Safe for use by many threads; it never waits.
 */
final class ChannelChoice {
  /** A channel is replaced this long before its end, so that no request meets the end. */
  private static final Duration MARGIN = Duration.ofMinutes(1);

  /** How long a caller believes that a node has no channels, since a front may have said so. */
  private static final Duration FALLBACK = Duration.ofMinutes(5);

  private static final Pattern WITH_CHANNELS = Pattern.compile("/kms/|/apps/[^/]+/");

  private final ChannelUse use;
  private final Ticker ticker;
  private Optional<CallerChannel> channel = Optional.empty();
  private long openedAtNanos;
  private boolean isOffered = true;
  private long withdrawnAtNanos;

  ChannelChoice(ChannelUse use, Ticker ticker) {
    this.use = use;
    this.ticker = ticker;
  }

  /** Notes the {@code channels} of a fresh nonce, which is empty if the node offers none. */
  synchronized void offered(String id) {
    channel = channel.filter(open -> open.id().equals(id));
    isOffered = true;
    if (id.isEmpty()) {
      withdrawn();
    }
  }

  /** Notes that the node, or its front, has no channels. */
  synchronized void withdrawn() {
    isOffered = false;
    withdrawnAtNanos = ticker.nanos();
  }

  /** Returns whether to fetch a fresh nonce, to learn whether the node offers channels by now. */
  synchronized boolean isDueToAskAgain() {
    return use != ChannelUse.OFF
        && !isOffered
        && (use == ChannelUse.REQUIRE || ticker.nanos() - withdrawnAtNanos > FALLBACK.toNanos());
  }

  /**
   * Returns the path that opens a channel for {@code route}; empty if it travels in an envelope.
   *
   * @throws CallException if channels are required and the node offers none
   */
  synchronized Optional<String> openingFor(String route) {
    Matcher prefix = WITH_CHANNELS.matcher(route);
    if (use == ChannelUse.OFF || !prefix.lookingAt()) {
      return Optional.empty();
    }
    if (!isOffered) {
      requireEnvelopesAllowed();
      return Optional.empty();
    }
    return Optional.of(prefix.group() + "channel");
  }

  /** Throws a {@link CallException} if channels are required. */
  void requireEnvelopesAllowed() {
    if (use == ChannelUse.REQUIRE) {
      throw CallException.unsupported(
          "nothing was sent, because the node offers no post-quantum channel. Check that its front"
              + " passes on /nonce and /kms/channel unchanged. If it is a native node, set "
              + ChannelUse.SETTING
              + "=prefer");
    }
  }

  /** Returns the channel, unless there is none or it ends soon. */
  synchronized Optional<CallerChannel> usable() {
    long age = ticker.nanos() - openedAtNanos;
    return channel.filter(open -> age < open.lifetime().minus(MARGIN).toNanos());
  }

  /** Keeps a new channel. */
  synchronized void opened(CallerChannel fresh) {
    channel = Optional.of(fresh);
    openedAtNanos = ticker.nanos();
  }

  /** Drops {@code failed}, unless another thread has already replaced it. */
  synchronized void drop(CallerChannel failed) {
    channel = channel.filter(open -> !open.equals(failed));
  }
}
