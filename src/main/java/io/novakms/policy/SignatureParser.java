package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.model.KmsException;
import io.novakms.policy.FunctionSignature.Parameter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Parses a canonical ABI signature and computes the head offsets of its parameters. */
final class SignatureParser {
  private static final int MAX_DEPTH = 32;

  /** Sizes are capped at this many words, which is far beyond any transaction's call data. */
  private static final long MAX_WORDS = 1L << 30;

  private static final String BITS =
      IntStream.rangeClosed(1, 32)
          .mapToObj(bytes -> Integer.toString(8 * bytes))
          .collect(Collectors.joining("|", "(?:", ")"));
  private static final Pattern NAME = Pattern.compile("[A-Za-z_$][A-Za-z0-9_$]*+");
  private static final Pattern DYNAMIC = Pattern.compile("(?:bytes|string)\\b");
  private static final Pattern ONE_WORD =
      Pattern.compile(
          "(?:address|bool|function|bytes(?:[1-9]|[12][0-9]|3[0-2])|u?int"
              + BITS
              + "|u?fixed"
              + BITS
              + "x(?:[1-9]|[1-7][0-9]|80))\\b");
  private static final Pattern LENGTH = Pattern.compile("[1-9][0-9]*+");

  private final String path;
  private final String text;
  private int position;

  /** The space that a type takes in the head of an encoding. A dynamic type takes one word. */
  private record Head(long words, boolean isDynamic) {
    static final Head WORD = new Head(1, false);
    static final Head POINTER = new Head(1, true);
  }

  private SignatureParser(String path, String text) {
    this.path = path;
    this.text = text;
  }

  /**
   * Parses {@code text}.
   *
   * @throws KmsException BAD_REQUEST, naming {@code path}, if it is not canonical
   */
  static FunctionSignature parse(String path, String text) {
    return new SignatureParser(path, text).signature();
  }

  private FunctionSignature signature() {
    require(accept(NAME) && accept('('));
    List<Parameter> parameters = new ArrayList<>();
    if (!accept(')')) {
      long offset = FunctionSignature.SELECTOR_BYTES;
      do {
        int start = position;
        Head head = type(0);
        parameters.add(new Parameter(text.substring(start, position), offset));
        offset += head.words() * PolicyValues.WORD_BYTES;
      } while (accept(','));
      require(accept(')'));
    }
    require(position == text.length());
    return new FunctionSignature(text, List.copyOf(parameters));
  }

  private Head type(int depth) {
    Head head = accept('(') ? tuple(depth + 1) : elementary();
    while (accept('[')) {
      int start = position;
      boolean hasLength = accept(LENGTH);
      head = hasLength && !head.isDynamic() ? times(head, start) : Head.POINTER;
      require(accept(']'));
    }
    return head;
  }

  private Head times(Head element, int lengthStart) {
    BigInteger length = new BigInteger(text.substring(lengthStart, position));
    BigInteger words = length.multiply(BigInteger.valueOf(element.words()));
    return new Head(words.min(BigInteger.valueOf(MAX_WORDS)).longValue(), false);
  }

  private Head tuple(int depth) {
    require(depth <= MAX_DEPTH);
    long words = 0;
    boolean isDynamic = false;
    do {
      Head member = type(depth);
      words = Math.min(words + member.words(), MAX_WORDS);
      isDynamic |= member.isDynamic();
    } while (accept(','));
    require(accept(')'));
    return isDynamic ? Head.POINTER : new Head(words, false);
  }

  private Head elementary() {
    if (accept(DYNAMIC)) {
      return Head.POINTER;
    }
    require(accept(ONE_WORD));
    return Head.WORD;
  }

  private boolean accept(char expected) {
    boolean isNext = position < text.length() && text.charAt(position) == expected;
    position += isNext ? 1 : 0;
    return isNext;
  }

  private boolean accept(Pattern expected) {
    Matcher matcher = expected.matcher(text).region(position, text.length());
    boolean isNext = matcher.lookingAt();
    position = isNext ? matcher.end() : position;
    return isNext;
  }

  private void require(boolean isCanonical) {
    if (!isCanonical) {
      throw refused(
          path,
          "must be a canonical ABI signature, such as transfer(address,uint256): no blanks, no"
              + " parameter names, uint256 instead of uint (see character "
              + (position + 1)
              + ")");
    }
  }
}
