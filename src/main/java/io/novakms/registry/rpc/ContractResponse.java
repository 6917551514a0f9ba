package io.novakms.registry.rpc;

import io.novakms.registry.rpc.RpcResponse.Failure;
import io.novakms.registry.rpc.RpcResponse.Result;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Tells a contract's answer from one that only the chain's node gave. A contract answers with
 * ABI-encoded words, or reverts. Anything else (an error, null, {@code 0x}, text, a part of a word)
 * says nothing about the chain: what was asked is unknown.
 */
final class ContractResponse {
  static final String UNREAD = "it appeared while the chain was being read";
  private static final String EMPTY = "0x";
  private static final int WORD_DIGITS = 64;

  private ContractResponse() {}

  /** Whether {@code answer}, null where there is none, is the contract's. */
  static boolean counts(RpcResponse answer) {
    return doubt(answer).isEmpty();
  }

  /** Why {@code answer}, null where there is none, does not count; empty where it does. */
  static Optional<String> doubt(RpcResponse answer) {
    return switch (answer) {
      case null -> Optional.of(UNREAD);
      case RpcResponse.Unknown unknown -> Optional.of(unknown.why());
      case Failure failure when failure.isRevert() -> Optional.empty();
      case Failure failure -> Optional.of("the provider returned " + failure.describe());
      case Result result -> doubt(result.value());
    };
  }

  private static Optional<String> doubt(JsonNode value) {
    String text = value.asString("");
    if (!value.isString() || text.equals(EMPTY)) {
      return Optional.of("the answer is empty");
    }
    if (!isHex(text)) {
      return Optional.of("the answer is not hex");
    }
    return (text.length() - EMPTY.length()) % WORD_DIGITS == 0
        ? Optional.empty()
        : Optional.of("the answer ends early");
  }

  private static boolean isHex(String text) {
    for (int i = EMPTY.length(); i < text.length(); i++) {
      if (!HexFormat.isHexDigit(text.charAt(i))) {
        return false;
      }
    }
    return text.startsWith(EMPTY);
  }

  /** Returns a text that is equal for two answers that count and mean the same. */
  static String sense(RpcResponse answer) {
    return answer instanceof Result ? answer.text().toLowerCase(Locale.ROOT) : "refused";
  }
}
