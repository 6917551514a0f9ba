package io.novakms.tool;

import io.novakms.peer.PeerHttp;
import java.util.Optional;
import java.util.regex.Pattern;

/** A request's id in an error message, written as a node's log writes it. */
public final class RequestIds {
  private static final Pattern LABEL = Pattern.compile(" \\[request ([A-Za-z0-9._-]{1,64})]");

  private RequestIds() {}

  /** Returns the end of a message about {@code response}; empty if it has no valid id. */
  public static String label(PeerHttp.Head response) {
    return response
        .header("X-Request-Id")
        .map(id -> " [request " + id + "]")
        .filter(LABEL.asMatchPredicate())
        .orElse("");
  }

  /** Returns the last id in {@code message}. */
  public static Optional<String> lastIn(String message) {
    return LABEL.matcher(message).results().map(match -> match.group(1)).reduce((a, b) -> b);
  }
}
