package io.novakms.tool;

import io.novakms.model.Word;

/** Whether a caller uses channels (protocol, section 22), as {@link #SETTING} chooses. */
public enum ChannelUse implements Word {
  /** Uses channels with nodes that offer them, and envelopes with others, such as native ones. */
  PREFER,

  /** Sends nothing to a node that offers no channel. This is the default. */
  REQUIRE,

  /** Uses envelopes only. */
  OFF;

  /** The name of the setting. */
  public static final String SETTING = "NOVA_KMS_CLIENT_POST_QUANTUM";
}
