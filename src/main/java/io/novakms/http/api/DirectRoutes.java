package io.novakms.http.api;

import io.novakms.auth.ChannelRoute;
import io.novakms.auth.Channels;
import io.novakms.auth.NonceStore;
import io.novakms.auth.RateLimits;
import io.novakms.http.guard.RequestGuard;
import io.novakms.metrics.NodeMetrics;
import io.novakms.wiring.NodeScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds the resource method for the usual requests of apps by a table, so that they need not pass
 * the server's JAX-RS runtime, whose matching, scopes and providers take a quarter of a request's
 * time. It finds one only where every runtime would choose the same: other spellings of a path,
 * other media types and other methods are left to JAX-RS. Safe for use by many threads.
 */
@NodeScoped
public class DirectRoutes {
  private static final String BELOW_DATA = DataResource.PATH + "/";
  private static final Set<String> ACCEPTED =
      Set.of(MediaType.WILDCARD, MediaType.APPLICATION_JSON);

  /** Characters that no server takes for a part of a URI's structure, or refuses. */
  private static final Pattern KEY =
      Pattern.compile("[\\w~:-][\\w.~:-]*+(?:(?:/|%2[Ff])[\\w~:-][\\w.~:-]*+)*+");

  private static final Pattern QUERY = Pattern.compile("(?:[\\w.~:/=&+-]++|%\\p{XDigit}{2})*+");

  private final Map<String, Route> routes = new HashMap<>();
  private final Route readByPath;
  private final Route readInChannel;

  /**
   * A method of a resource.
   *
   * @param template its path as it is declared
   * @param method gives an answer whose entity is to be written as JSON
   */
  public record Route(String template, Function<HttpServletRequest, Response> method) {}

  /** The routes of resources that are made of these parts. */
  @Inject
  public DirectRoutes(
      RequestGuard guard,
      AppData values,
      NonceStore nonces,
      Channels channels,
      RateLimits limits,
      KeyOperations keys,
      NodeMetrics metrics) {
    NonceResource nonce = new NonceResource(nonces, channels, limits);
    KmsResource kms = new KmsResource(guard, values, keys, metrics);
    DataResource data = new DataResource(guard, values, metrics);
    add("GET", "/nonce", request -> Response.ok(nonce.nonce(request)).build());
    add("POST", "/kms/channel", kms::openChannel);
    add("POST", "/kms/derive", kms::derive);
    add("POST", "/kms/public-key", kms::publicKey);
    add("POST", "/kms/sign", kms::sign);
    add("POST", "/kms/message-key", kms::messageKey);
    add("GET", DataResource.PATH, data::get);
    readInChannel = new Route(DataResource.PATH, data::readInChannel);
    add("PUT", DataResource.PATH, data::put);
    add("DELETE", DataResource.PATH, data::delete);
    add("POST", "/kms/batch", kms::batch);
    readByPath = new Route(DataResource.BY_PATH, data::getByPath);
  }

  private void add(String verb, String path, Function<HttpServletRequest, Response> method) {
    routes.put(verb + " " + path, new Route(path, method));
  }

  /** The route that {@code request} takes; empty where JAX-RS has to decide. */
  public Optional<Route> of(HttpServletRequest request) {
    String verb = request.getMethod();
    String path = request.getRequestURI();
    Route route = verb.equals("GET") && namesKey(path) ? readByPath : routes.get(verb + " " + path);
    if (verb.equals("POST") && path.equals(DataResource.PATH)) {
      // Without a channel's query, JAX-RS refuses the method.
      route =
          ChannelRoute.parse(verb, path, request.getQueryString()).isPresent()
              ? readInChannel
              : null;
    }
    return route != null && isUsual(request) ? Optional.of(route) : Optional.empty();
  }

  private static boolean namesKey(String path) {
    return path.startsWith(BELOW_DATA)
        && KEY.matcher(path).region(BELOW_DATA.length(), path.length()).matches();
  }

  private static boolean isUsual(HttpServletRequest request) {
    String query = request.getQueryString();
    return request.getContextPath().isEmpty()
        && (query == null || QUERY.matcher(query).matches())
        && isMissingOr(MediaType.APPLICATION_JSON::equals, request.getHeaders("Content-Type"))
        && isMissingOr(ACCEPTED::contains, request.getHeaders("Accept"));
  }

  private static boolean isMissingOr(Predicate<String> usual, Enumeration<String> header) {
    return !header.hasMoreElements()
        || usual.test(header.nextElement()) && !header.hasMoreElements();
  }
}
