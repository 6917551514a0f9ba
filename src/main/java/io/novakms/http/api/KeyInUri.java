package io.novakms.http.api;

import static io.novakms.model.KmsException.badRequest;

import io.novakms.model.KmsException;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The key that the URI of a read names: all that stands behind {@code /kms/data/}, or {@code
 * ?key=}.
 *
 * <p>It reads the URI as it was sent (RFC 3986), decoded once. What servers make of one differs:
 * some decode {@code %2F}, drop a slash at the end, or resolve {@code ..}, and no two alike; so
 * what a server refuses by itself never gets here. A path may name every other key, a query every
 * key. The answer says which key was read, should a proxy have changed it on the way.
 */
final class KeyInUri {
  private static final String QUERY_NAME = "key";
  private static final String CONSISTENT = "consistent";

  private KeyInUri() {}

  /**
   * The key, decoded; empty where {@code request} names none.
   *
   * @throws KmsException BAD_REQUEST where it is named twice, is malformed
   */
  static Optional<String> of(HttpServletRequest request) {
    Optional<String> inPath = inPath(request);
    Optional<String> inQuery = inQuery(request, QUERY_NAME);
    if (inPath.isPresent() && inQuery.isPresent()) {
      throw badRequest("the key is given both in the path and as ?key=: use only one of them");
    }
    return inPath.or(() -> inQuery);
  }

  /** Whether {@code request} names a key, be it as it should or not. */
  static boolean isThere(HttpServletRequest request) {
    try {
      return of(request).isPresent();
    } catch (KmsException e) {
      // It means to name one, and will be told what is wrong with it.
      return true;
    }
  }

  /**
   * Returns the mode that {@code request} asks for with {@code consistent}.
   *
   * @throws KmsException BAD_REQUEST if that is neither true nor false, or is given twice
   */
  static ReadMode mode(HttpServletRequest request) {
    return inQuery(request, CONSISTENT).map(KeyInUri::mode).orElse(ReadMode.DEFAULT);
  }

  private static ReadMode mode(String consistent) {
    return switch (consistent) {
      case "true" -> ReadMode.CONSISTENT;
      case "false" -> ReadMode.LOCAL;
      default -> throw badRequest("'consistent' has to be true or false");
    };
  }

  private static Optional<String> inPath(HttpServletRequest request) {
    String route = request.getContextPath() + DataResource.PATH;
    String path = request.getRequestURI();
    if (!path.startsWith(route)) {
      // Another spelling of the route, such as one with a matrix parameter: where it ends is open.
      throw ambiguous();
    }
    String rest = path.substring(route.length());
    if (rest.isEmpty() || rest.equals("/")) {
      return Optional.empty();
    }
    if (!rest.startsWith("/")) {
      throw ambiguous();
    }
    return Optional.of(decoded(rest.substring(1), false));
  }

  /** Returns the decoded query parameter {@code name}; empty if it is missing. */
  static Optional<String> inQuery(HttpServletRequest request, String name) {
    String query = request.getQueryString();
    if (query == null) {
      return Optional.empty();
    }
    Optional<String> value = Optional.empty();
    for (String parameter : query.split("&")) {
      String[] parts = parameter.split("=", 2);
      if (decoded(parts[0], true).equals(name)) {
        if (value.isPresent()) {
          throw badRequest("?" + name + "= must not occur more than once");
        }
        value = Optional.of(parts.length == 1 ? "" : decoded(parts[1], true));
      }
    }
    return value;
  }

  /** Decodes percent signs strictly; in a {@code form}, a plus sign stands for a space. */
  private static String decoded(String text, boolean form) {
    ByteBuffer bytes = ByteBuffer.allocate(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '%') {
        bytes.put((byte) octet(text, i + 1));
        i += 2;
      } else if (c <= ' ' || c > '~') {
        throw malformed();
      } else {
        bytes.put((byte) (form && c == '+' ? ' ' : c));
      }
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes.flip()).toString();
    } catch (CharacterCodingException e) {
      throw malformed();
    }
  }

  private static int octet(String text, int from) {
    boolean isThere = from + 1 < text.length();
    if (!isThere || !text.substring(from, from + 2).chars().allMatch(HexFormat::isHexDigit)) {
      throw malformed();
    }
    return HexFormat.fromHexDigits(text, from, from + 2);
  }

  private static KmsException ambiguous() {
    return badRequest("this path is ambiguous: pass the key as ?key=");
  }

  private static KmsException malformed() {
    return badRequest("the path and the query must be UTF-8 with percent-encoding");
  }
}
