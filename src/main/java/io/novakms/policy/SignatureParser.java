package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.model.KmsException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Parses a canonical ABI signature. */
final class SignatureParser {
  private static final int MAX_DEPTH = 32;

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
    ValueType.Tuple parameters = accept(')') ? new ValueType.Tuple(List.of()) : tuple(0);
    require(position == text.length());
    return FunctionSignature.of(text, parameters);
  }

  private ValueType type(int depth) {
    ValueType type = accept('(') ? tuple(depth + 1) : atom();
    while (accept('[')) {
      type = new ValueType.Array(type, length());
      require(accept(']'));
    }
    return type;
  }

  private OptionalLong length() {
    int start = position;
    if (!accept(LENGTH)) {
      return OptionalLong.empty();
    }
    BigInteger length = new BigInteger(text.substring(start, position));
    return OptionalLong.of(length.min(BigInteger.valueOf(ValueType.MAX_WORDS)).longValue());
  }

  private ValueType.Tuple tuple(int depth) {
    require(depth <= MAX_DEPTH);
    List<ValueType> components = new ArrayList<>();
    do {
      components.add(type(depth));
    } while (accept(','));
    require(accept(')'));
    return new ValueType.Tuple(components);
  }

  private ValueType atom() {
    int start = position;
    require(accept(DYNAMIC) || accept(ONE_WORD));
    return ValueType.Atom.named(text.substring(start, position));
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
