package io.novakms.auth;

import io.novakms.crypto.Sha256;
import io.novakms.grant.GrantToken;
import io.novakms.model.KmsException;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the sealed content of an envelope belongs to: one request, and where it is an answer its
 * status (protocol, section 6, "Bound answers"). The signatures of a request and of its answer
 * cover neither, so without it an envelope fits any request between the same two keys.
 *
 * @param method the HTTP method, as received
 * @param route path and query, as received
 * @param request hex SHA-256 of the header with the caller's signature
 * @param grant the grant under which the request is answered, if any
 */
public record Binding(String method, String route, String request, Optional<GrantToken> grant) {
  /** The member of a sealed body that holds it. */
  public static final String FIELD = "bound";

  private static final String METHOD = "method";
  private static final String ROUTE = "route";
  private static final String QUERY = "query";
  private static final String REQUEST = "request";
  private static final String STATUS = "status";
  private static final String AT_MS = "at_ms";

  /** Returns the same binding for a request under {@code held}. */
  public Binding under(Optional<GrantToken> held) {
    return new Binding(method, route, request, held);
  }

  /**
   * The binding of one request.
   *
   * @param method the HTTP method
   * @param route path and query
   * @param signature the caller's signature exactly as sent; empty for a development identity
   */
  public static Binding of(String method, String route, String signature) {
    return new Binding(method, route, Sha256.hexOf(signature), Optional.empty());
  }

  /**
   * The {@code bound} of an answer to the request.
   *
   * @param status the HTTP status
   * @param atMs when it is answered, in Unix milliseconds
   */
  public ObjectNode ofAnswer(int status, long atMs) {
    ObjectNode bound =
        JsonNodeFactory.instance
            .objectNode()
            .put(METHOD, method)
            .put(ROUTE, route)
            .put(STATUS, status)
            .put(REQUEST, request)
            .put(AT_MS, atMs);
    return grant.map(held -> bound.put("grant", held.id())).orElse(bound);
  }

  /**
   * The {@code bound} of the request itself, as nodes send it to each other. It names the query and
   * not the whole route, because proxies may change the path of {@code /sync}.
   *
   * @param atMs when it is sent, in Unix milliseconds
   */
  public ObjectNode ofPeerRequest(long atMs) {
    return JsonNodeFactory.instance
        .objectNode()
        .put(METHOD, method)
        .put(QUERY, query(route))
        .put(REQUEST, request)
        .put(AT_MS, atMs);
  }

  /**
   * Returns whether the plaintext of a request names its query, as all peers but native ones do.
   */
  public static boolean coversQuery(JsonNode body) {
    return body.path(FIELD).has(QUERY);
  }

  /** Returns whether {@code bound} is of a response to a request with this query. */
  public boolean hasQueryOf(JsonNode bound) {
    return query(route).equals(query(bound.path(ROUTE).asString("")));
  }

  private static String query(String route) {
    int mark = route.indexOf('?');
    return mark < 0 ? "" : route.substring(mark + 1);
  }

  /** Whether {@code bound} is of an answer with {@code status} to this request of a peer. */
  public boolean isOfAnswerToPeer(JsonNode bound, int status) {
    JsonNode reported = bound.path(STATUS);
    return method.equals(bound.path(METHOD).stringValue(null))
        && request.equals(bound.path(REQUEST).stringValue(null))
        && reported.isInt()
        && reported.intValue(0) == status;
  }

  /**
   * Accepts a request whose content is for it: every member of {@code bound} that is there has to
   * fit, and so has the time.
   *
   * @param bound from the envelope of the request
   * @param nowMs this node's time, in Unix milliseconds
   * @param within how far {@code at_ms} may be from that
   * @throws KmsException BAD_REQUEST where {@code bound} is malformed; UNAUTHORIZED where it is of
   *     another request or of another time
   */
  public void requireFits(JsonNode bound, long nowMs, Duration within) {
    if (!bound.isObject()) {
      throw malformed("has to be an object");
    }
    requireText(bound, METHOD, method);
    requireText(bound, ROUTE, route);
    requireText(bound, QUERY, query(route));
    requireText(bound, REQUEST, request);
    JsonNode at = bound.path(AT_MS);
    if (at.isMissingNode()) {
      return;
    }
    if (!at.isIntegralNumber() || !at.canConvertToLong()) {
      throw malformed("must have at_ms in whole milliseconds");
    }
    // The distance of two longs may exceed a long.
    long most = within.toMillis();
    if (at.longValue(0) < nowMs - most || at.longValue(0) > nowMs + most) {
      throw KmsException.unauthorized(
          "'bound.at_ms' is over "
              + within.toSeconds()
              + " s from this node's clock, which shows "
              + nowMs);
    }
  }

  private static void requireText(JsonNode bound, String name, String expected) {
    JsonNode reported = bound.path(name);
    if (reported.isMissingNode()) {
      return;
    }
    if (!reported.isString()) {
      throw malformed("must have '" + name + "' as a string");
    }
    if (!reported.stringValue(null).equals(expected)) {
      throw KmsException.unauthorized(
          "the envelope was sealed for another request: 'bound." + name + "'");
    }
  }

  private static KmsException malformed(String why) {
    return KmsException.badRequest("'bound' " + why);
  }
}
