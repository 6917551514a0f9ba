package io.novakms.registry.rpc;

import io.novakms.model.Hex;
import io.novakms.registry.ScriptedProvider;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What {@code ReadBundle.sol} does, for chains that run no code. */
public final class Bundles {
  private static final int WORD = 32;
  private static final int ADDRESS = 20;
  private static final int REVERTED = 3;
  private static final int UNKNOWN = 2;
  private static final Pattern HEX = Pattern.compile("0x\\p{XDigit}*");

  private Bundles() {}

  /** Whether {@code data} is the code of a bundle, with reads behind it. */
  public static boolean isOne(String data) {
    return data.startsWith(ReadBundle.CODE);
  }

  /** Makes each read by {@code chain}, which answers call data with a result or an error. */
  public static ObjectNode answer(String data, Function<String, ObjectNode> chain) {
    ByteBuffer reads = ByteBuffer.wrap(Hex.decode(data.substring(ReadBundle.CODE.length())));
    reads.limit(2 * WORD + reads.getInt(2 * WORD - Integer.BYTES)).position(2 * WORD);
    ByteArrayOutputStream answers = new ByteArrayOutputStream();
    answers.write(1);
    while (reads.hasRemaining()) {
      reads.position(reads.position() + ADDRESS);
      byte[] call = new byte[Short.toUnsignedInt(reads.getShort())];
      reads.get(call);
      ObjectNode answer = chain.apply(Hex.encodePrefixed(call));
      int outcome = outcome(answer);
      byte[] reported = reported(answer, outcome);
      answers.write(outcome);
      answers.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(reported.length).array());
      answers.writeBytes(reported);
    }
    return ScriptedProvider.result(Hex.encodePrefixed(answers.toByteArray()));
  }

  private static int outcome(ObjectNode answer) {
    if (answer.path("error").path("code").asInt() == REVERTED) {
      return 0;
    }
    return isHex(answer.path("result")) ? 1 : UNKNOWN;
  }

  private static byte[] reported(ObjectNode answer, int outcome) {
    return switch (outcome) {
      case 0 -> Hex.decode(answer.at("/error/data").asString());
      case 1 -> Hex.decode(answer.path("result").asString());
      default -> new byte[0];
    };
  }

  /** Whether a contract could answer so; what else a test lets a node say is asked for alone. */
  private static boolean isHex(JsonNode result) {
    String text = result.asString();
    return text.length() % 2 == 0 && HEX.matcher(text).matches();
  }
}
