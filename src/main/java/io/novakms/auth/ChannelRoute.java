package io.novakms.auth;

import io.novakms.crypto.Sha256;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The method and route of a request that opens or uses a channel, and the texts that depend on them
 * (protocol, section 22).
 *
 * @param digest the SHA-256 of the request's HTTP body in hex, as the caller states it
 * @param ticket the channel's ticket; empty in the request that opens a channel
 */
public record ChannelRoute(String method, String path, String digest, Optional<String> ticket) {
  /** The only field of a body in a channel. */
  public static final String FIELD = "in_channel";

  /** The code of the sealed refusal of a channel that has ended. */
  public static final String EXPIRED = "channel_expired";

  private static final String TICKET = "[A-Za-z0-9_-]{1,512}";
  private static final Pattern QUERY =
      Pattern.compile("digest=([0-9a-f]{64})(?:&channel=(" + TICKET + "))?");
  private static final Pattern SORTED = Pattern.compile("^(channel=[^&]*)&(digest=[^&]*)$");

  /** Returns the route of a request with {@code body}. */
  public static ChannelRoute of(String method, String path, byte[] body, Optional<String> ticket) {
    return new ChannelRoute(method, path, Sha256.hexOf(body), ticket);
  }

  /**
   * Parses a received request.
   *
   * @param query as it was sent; null if there is none
   * @return empty unless the query has exactly a channel's parameters. Their order does not matter,
   *     because some proxies sort them
   */
  public static Optional<ChannelRoute> parse(String method, String path, String query) {
    return Optional.ofNullable(query)
        .map(sent -> SORTED.matcher(sent).replaceFirst("$2&$1"))
        .map(QUERY::matcher)
        .filter(Matcher::matches)
        .map(it -> new ChannelRoute(method, path, it.group(1), Optional.ofNullable(it.group(2))));
  }

  /** Returns whether {@code text} has the form of a ticket. */
  public static boolean isTicket(String text) {
    return text.matches(TICKET);
  }

  /** Returns the path and the query. */
  public String route() {
    return path + "?" + query();
  }

  /** Returns the query as the caller signs it. */
  public String query() {
    return "digest=" + digest + ticket.map(text -> "&channel=" + text).orElse("");
  }

  /** Returns the text that the caller signs. No other kind of request accepts its signature. */
  public String proofText(String nonce, Wallet node, String timestamp) {
    return String.join(
        ":", "NovaKMS:ChannelAuth", nonce, node.address(), timestamp, method, route());
  }

  /** Returns whether {@code body} is the one that this route, and so the proof, names. */
  public boolean names(byte[] body) {
    return digest.equals(Sha256.hexOf(body));
  }

  /** Returns the context under which a request's body is sealed. */
  public static String requestContext(String method, String path, String nonce, String timestamp) {
    return String.join(":", "request", method, path, nonce, timestamp);
  }

  /** Returns the context under which the response with {@code status} is sealed. */
  public String responseContext(int status) {
    return "response:" + status + ":" + digest;
  }

  @Override
  public String toString() {
    return method + " " + path;
  }
}
