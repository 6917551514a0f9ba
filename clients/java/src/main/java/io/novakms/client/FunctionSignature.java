package io.novakms.client;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a canonical ABI signature such as {@code transfer(address,uint256)}. */
final class FunctionSignature {
  private static final int MAX_DEPTH = 32;
  private static final Pattern NAME = Pattern.compile("[A-Za-z_$][A-Za-z0-9_$]*");
  private static final Pattern WORD = Pattern.compile("[a-z0-9]+");
  private static final Pattern FIXED = Pattern.compile("u?fixed([1-9][0-9]{0,2})x([1-9][0-9]?)");
  private static final Pattern ARRAY = Pattern.compile("\\[([1-9][0-9]*+)?]");

  /**
   * A top-level parameter.
   *
   * @param staticWords the length of its encoding in words; empty if it is dynamic
   */
  record Parameter(String type, Optional<BigInteger> staticWords) {
    /** Returns how many words it takes in the head of the call data. */
    BigInteger headWords() {
      return staticWords.orElse(BigInteger.ONE);
    }
  }

  private final Fields signature;
  private final String text;
  private int position;

  private FunctionSignature(Fields signature) {
    this.signature = signature;
    this.text = signature.text();
  }

  static List<Parameter> parse(Fields signature) {
    FunctionSignature parser = new FunctionSignature(signature);
    parser.require(parser.text.length() <= 8192 && parser.take(NAME).isPresent());
    List<Parameter> parameters = parser.list(0);
    parser.require(parser.position == parser.text.length());
    return parameters;
  }

  private List<Parameter> list(int depth) {
    require(depth <= MAX_DEPTH && take("("));
    List<Parameter> parameters = new ArrayList<>();
    if (depth == 0 && take(")")) {
      return parameters;
    }
    do {
      parameters.add(parameter(depth));
    } while (take(","));
    require(take(")"));
    return parameters;
  }

  private Parameter parameter(int depth) {
    int start = position;
    Optional<BigInteger> words = text.startsWith("(", position) ? tuple(depth) : elementary();
    for (Optional<Matcher> array = take(ARRAY); array.isPresent(); array = take(ARRAY)) {
      String length = array.get().group(1);
      words = length == null ? Optional.empty() : words.map(new BigInteger(length)::multiply);
    }
    return new Parameter(text.substring(start, position), words);
  }

  private Optional<BigInteger> tuple(int depth) {
    Optional<BigInteger> words = Optional.of(BigInteger.ZERO);
    for (Parameter member : list(depth + 1)) {
      words = words.flatMap(sum -> member.staticWords().map(sum::add));
    }
    return words;
  }

  private Optional<BigInteger> elementary() {
    String type = take(WORD).map(Matcher::group).orElse("");
    Matcher fixed = FIXED.matcher(type);
    boolean isFixed =
        fixed.matches()
            && AbiTypes.isSized("int" + fixed.group(1), "int")
            && Integer.parseInt(fixed.group(2)) <= 80;
    require(AbiTypes.isElementary(type) || type.equals("function") || isFixed);
    boolean isDynamic = type.equals("string") || type.equals("bytes");
    return isDynamic ? Optional.empty() : Optional.of(BigInteger.ONE);
  }

  private boolean take(String token) {
    boolean isNext = text.startsWith(token, position);
    position += isNext ? token.length() : 0;
    return isNext;
  }

  private Optional<Matcher> take(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(position, text.length());
    if (!matcher.lookingAt()) {
      return Optional.empty();
    }
    position = matcher.end();
    return Optional.of(matcher);
  }

  private void require(boolean condition) {
    signature.require(
        condition,
        "must be a canonical signature such as transfer(address,uint256): without spaces or"
            + " parameter names, and with uint256 instead of uint");
  }
}
