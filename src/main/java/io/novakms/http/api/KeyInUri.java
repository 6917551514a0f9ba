package io.novakms.http.api;

import static io.novakms.model.KmsException.badRequest;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.model.Parsing;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URLDecoder;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The key that the URI of a read names: all that stands behind {@code /kms/data/}, or {@code
 * ?key=}.
 *
 * <p>It reads the URI as it was sent (RFC 3986), decoded once. What servers make of one differs:
 * some decode {@code %2F}, drop a slash at the end, or resolve {@code ..}, and no two alike; so
 * what a server refuses by itself never gets here. A path may name every other key, a query every
 * key. The answer says which key was read, should a proxy have changed it on the way.
 *
 * @param query null if there is none
 */
record KeyInUri(String contextPath, String path, String query) {
  private static final String QUERY_NAME = "key";
  private static final String CONSISTENT = "consistent";

  /** Fits the longest prefix and the longest key of a list, with every byte percent-encoded. */
  private static final int MAX_ROUTE_CHARS = 16_384;

  /** Printable ASCII, in which every percent sign begins an octet. */
  private static final Pattern ENCODED = Pattern.compile("(?:[!-$&-~]++|%\\p{XDigit}{2})*+");

  /** Returns the URI of a GET. */
  static KeyInUri of(HttpServletRequest request) {
    return new KeyInUri(
        request.getContextPath(), request.getRequestURI(), request.getQueryString());
  }

  /**
   * Returns the URI in the {@code plaintext} of {@code POST /kms/data}, which replaces a GET.
   *
   * @throws KmsException BAD_REQUEST if it is missing or too long
   */
  static KeyInUri inChannel(HttpServletRequest outer, Fields plaintext) {
    String route = plaintext.text("route");
    if (route.length() > MAX_ROUTE_CHARS) {
      throw badRequest("'route' must not have more than " + MAX_ROUTE_CHARS + " characters");
    }
    String[] parts = route.split("\\?", 2);
    return new KeyInUri(outer.getContextPath(), parts[0], parts.length > 1 ? parts[1] : null);
  }

  /** Returns the route under which the metrics count a GET of this URI. */
  String template() {
    return path.length() > contextPath.length() + DataResource.PATH.length() + 1
        ? DataResource.BY_PATH
        : DataResource.PATH;
  }

  /**
   * The key, decoded; empty where the URI names none.
   *
   * @throws KmsException BAD_REQUEST where it is named twice, is malformed
   */
  Optional<String> key() {
    Optional<String> inPath = inPath();
    Optional<String> inQuery = inQuery(QUERY_NAME);
    if (inPath.isPresent() && inQuery.isPresent()) {
      throw badRequest("the key is given both in the path and as ?key=: use only one of them");
    }
    return inPath.or(() -> inQuery);
  }

  /** Whether the URI names a key, be it as it should or not. */
  boolean namesKey() {
    try {
      return key().isPresent();
    } catch (KmsException e) {
      // It means to name one, and will be told what is wrong with it.
      return true;
    }
  }

  /**
   * Returns the mode that the query asks for with {@code consistent}.
   *
   * @throws KmsException BAD_REQUEST if that is neither true nor false, or is given twice
   */
  ReadMode mode() {
    return switch (inQuery(CONSISTENT).orElse(null)) {
      case null -> ReadMode.DEFAULT;
      case "true" -> ReadMode.CONSISTENT;
      case "false" -> ReadMode.LOCAL;
      default -> throw badRequest("'consistent' has to be true or false");
    };
  }

  private Optional<String> inPath() {
    String route = contextPath + DataResource.PATH;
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
  Optional<String> inQuery(String name) {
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
    if (!ENCODED.matcher(text).matches()) {
      throw malformed();
    }
    String escaped = form ? text : text.replace("+", "%2B");
    // As Latin-1 first, because URLDecoder would replace invalid UTF-8 instead of refusing it.
    byte[] octets = URLDecoder.decode(escaped, ISO_8859_1).getBytes(ISO_8859_1);
    return Parsing.utf8(octets).orElseThrow(KeyInUri::malformed);
  }

  private static KmsException ambiguous() {
    return badRequest("this path is ambiguous: pass the key as ?key=");
  }

  private static KmsException malformed() {
    return badRequest("the path and the query must be UTF-8 with percent-encoding");
  }

  @Override
  public String toString() {
    return "KeyInUri[path and query hidden]";
  }
}
