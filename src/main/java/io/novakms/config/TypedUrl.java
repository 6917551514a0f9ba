package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.model.Parsing;
import java.net.IDN;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads http and https URLs as people type and paste them, where they can be meant in one way only:
 * with blanks, quotes or characters that nobody sees around them, with a wrong number of slashes or
 * those of Windows, with a host name in other letters than ASCII. It says what is wrong with what
 * is none.
 */
public final class TypedUrl {
  private static final Pattern ANOTHER =
      Pattern.compile("[\\s\\p{Z},;]https?:/", Pattern.CASE_INSENSITIVE);

  /** Control characters, and those without a width. */
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}]");

  /** What comes along where a URL is copied out of a text, and says nothing at its end. */
  private static final Pattern AROUND =
      Pattern.compile("^[\\p{Z}\"'<>,;]+|[\\p{Z}\"'<>,;?#]+$", Pattern.MULTILINE);

  /** Typed once, or once more before one that was pasted. */
  private static final Pattern SCHEME =
      Pattern.compile("(?:(https?)(?::/*|/{2,}))++", Pattern.CASE_INSENSITIVE);

  private static final Pattern EMPTY_HOST = Pattern.compile("https?:///", Pattern.CASE_INSENSITIVE);

  private static final Pattern BEFORE_PORT = Pattern.compile("/*([^/?#:\\[]*)(.*)");
  private static final Pattern ASCII_HOST = Pattern.compile("[A-Za-z0-9._-]+");

  /**
   * With host names that {@link URI} takes for none, as containers have them: labels with an
   * underscore, or a dash at an end.
   */
  private static final Pattern AUTHORITY =
      Pattern.compile(
          "(?<host>(?=[._-]*[A-Za-z0-9])[A-Za-z0-9_-]+(?:\\.[A-Za-z0-9_-]+)*+\\.?|\\[[0-9A-Fa-f:.]+])"
              + "(?::(?<port>[0-9]{0,5}))?");

  private static final int MAX_PORT = 65_535;

  private TypedUrl() {}

  /**
   * The URL that {@code text} means. {@link URI#getHost} is null where the host has an underscore.
   *
   * @throws IllegalArgumentException where it is none; the message says why, and has nothing of the
   *     URL, which may hold a key
   */
  public static URI parse(String text) {
    // Where a tool fills in the host, and has none, what follows is no host.
    require(!EMPTY_HOST.matcher(TypedText.unquoted(text)).lookingAt(), "it has no host");
    return checked(spelled(text));
  }

  /** The same for a URL of the web, of which the scheme may be missing: it is https then. */
  public static URI parseOfWeb(String text) {
    String spelled = spelled(text);
    boolean isBare = !spelled.isEmpty() && !spelled.contains("://");
    return checked(isBare ? "https://" + inAscii(spelled) : spelled);
  }

  /** The host of a URL that was read here; an IPv6 address has brackets. */
  public static String host(URI url) {
    return authority(url).group("host");
  }

  /** The port of a URL that was read here; -1 where it names none. */
  public static int port(URI url) {
    String port = authority(url).group("port");
    return port == null || port.isEmpty() ? -1 : Integer.parseInt(port);
  }

  private static String spelled(String typed) {
    String text = TypedText.unquoted(typed);
    require(!ANOTHER.matcher(text).find(), "there are two URLs in it");
    text = INVISIBLE.matcher(text).replaceAll("").replace('\\', '/');
    text = AROUND.matcher(text).replaceAll("");
    Matcher scheme = SCHEME.matcher(text);
    return scheme.lookingAt()
        ? scheme.group(1).toLowerCase(Locale.ROOT) + "://" + inAscii(text.substring(scheme.end()))
        : text;
  }

  private static String inAscii(String rest) {
    Matcher parts = BEFORE_PORT.matcher(rest);
    if (!parts.matches() || parts.group(1).chars().allMatch(c -> c < 0x80)) {
      return rest.replaceFirst("^/+", "");
    }
    String host = Parsing.attempt(() -> IDN.toASCII(parts.group(1))).orElse("");
    require(ASCII_HOST.matcher(host).matches(), "its host is neither a name nor an IP address");
    return host + parts.group(2);
  }

  private static URI checked(String text) {
    require(text.indexOf('"') < 0 && text.indexOf('\'') < 0, "there is a quote in it");
    require(
        text.chars().noneMatch(c -> Character.isWhitespace(c) || Character.isSpaceChar(c)),
        "there is a blank in it");
    require(
        text.startsWith("http://") || text.startsWith("https://"),
        "it does not begin with http:// or https://");
    require(!text.endsWith("://"), "it has no host");
    URI url;
    try {
      url = URI.create(text);
    } catch (IllegalArgumentException e) {
      // Its message repeats the text.
      throw new InvalidValueException("there is a character in it that has to be percent-encoded");
    }
    String authority = url.getRawAuthority() == null ? "" : url.getRawAuthority();
    require(!authority.contains("@"), "there is user info before its host");
    require(url.getRawFragment() == null, "there is a fragment, #, at its end");
    require(
        AUTHORITY.matcher(authority).matches(),
        "its host is missing, or has characters that are not allowed");
    int port = port(url);
    require(port == -1 || port > 0 && port <= MAX_PORT, "its port must be from 1 to " + MAX_PORT);
    return url;
  }

  private static Matcher authority(URI url) {
    Matcher parts = AUTHORITY.matcher(url.getRawAuthority());
    require(parts.matches(), "it has no host");
    return parts;
  }

  /** Parses one or more URLs that are separated by commas, each as {@link #parse} does. */
  public static List<URI> parseList(String text) {
    return TypedText.entries(text, TypedUrl::parse);
  }
}
