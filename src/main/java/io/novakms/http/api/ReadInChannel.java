package io.novakms.http.api;

import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import tools.jackson.databind.JsonNode;

/** Presents the route in the plaintext of {@code POST /kms/data} as the route of a GET. */
final class ReadInChannel extends HttpServletRequestWrapper {
  /** Fits the longest prefix and the longest key of a list, with every byte percent-encoded. */
  private static final int MAX_ROUTE_CHARS = 16_384;

  private final String[] pathAndQuery;

  /**
   * Reads the route from {@code plaintext}.
   *
   * @throws KmsException BAD_REQUEST if it is missing or too long
   */
  ReadInChannel(HttpServletRequest outer, JsonNode plaintext) {
    super(outer);
    String route = new Fields(plaintext).text("route");
    if (route.length() > MAX_ROUTE_CHARS) {
      throw KmsException.badRequest(
          "'route' must not have more than " + MAX_ROUTE_CHARS + " characters");
    }
    this.pathAndQuery = route.split("\\?", 2);
  }

  /** Returns the route under which the metrics count the same read without a channel. */
  String template() {
    return getRequestURI().length() > getContextPath().length() + DataResource.PATH.length() + 1
        ? DataResource.BY_PATH
        : DataResource.PATH;
  }

  @Override
  public String getRequestURI() {
    return pathAndQuery[0];
  }

  @Override
  public String getQueryString() {
    return pathAndQuery.length > 1 ? pathAndQuery[1] : null;
  }
}
