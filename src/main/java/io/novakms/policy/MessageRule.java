package io.novakms.policy;

import io.novakms.signing.Signable;
import io.novakms.signing.StrictFields;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** Allows messages (EIP-191) whose bytes start with the UTF-8 bytes of {@code prefix}. */
public record MessageRule(String path, String prefix) implements Rule {
  static MessageRule parse(String path, StrictFields fields) {
    return new MessageRule(path, PolicyValues.text(fields.only(List.of("prefix")), "prefix"));
  }

  @Override
  public ObjectNode json() {
    return PolicyValues.object().set("message", PolicyValues.object().put("prefix", prefix));
  }

  @Override
  public Set<String> budgets() {
    return Set.of();
  }

  @Override
  public void check(Signable signable, Instant blockTime, Match match) {
    byte[] bytes = ((Signable.Message) signable).bytes();
    // Safe and ERC-4337 accounts accept a signed 32-byte message as approval of any action.
    boolean isHash = bytes.length == Signable.DIGEST_BYTES;
    match
        .require("message", !isHash, "a message of exactly 32 bytes is never allowed")
        .require("prefix", startsWithPrefix(bytes), "the message starts with other text");
  }

  private boolean startsWithPrefix(byte[] bytes) {
    byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
    return bytes.length >= start.length
        && Arrays.equals(start, 0, start.length, bytes, 0, start.length);
  }
}
