package io.novakms.tool;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a caller uses channels (protocol, section 22), as {@link #SETTING} chooses. */
public enum ChannelUse {
  /** Uses channels with nodes that offer them, and envelopes with others, such as native ones. */
  PREFER,

  /** Sends nothing to a node that offers no channel. This is the default. */
  REQUIRE,

  /** Uses envelopes only. */
  OFF;

  /** The name of the setting. */
  public static final String SETTING = "NOVA_KMS_CLIENT_POST_QUANTUM";

  /** Returns the constant that {@code word} names, in any case and without surrounding spaces. */
  public static Optional<ChannelUse> parse(String word) {
    String name = word.strip().toUpperCase(Locale.ROOT);
    return Stream.of(values()).filter(use -> use.name().equals(name)).findFirst();
  }
}
