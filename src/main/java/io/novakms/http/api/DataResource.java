package io.novakms.http.api;

import io.novakms.auth.ChannelRoute;
import io.novakms.http.exchange.Deferral;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.guard.RequestGuard;
import io.novakms.http.guard.RouteTemplate;
import io.novakms.metrics.NodeMetrics;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotAllowedException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** {@code /kms/data}: an app's values (protocol, section 6). */
@ApplicationScoped
@Path(DataResource.PATH)
public class DataResource {
  /** Where it is. */
  static final String PATH = "/kms/data";

  /** The route of a read whose key is in the path. */
  static final String BY_PATH = PATH + "/{key}";

  private final RequestGuard guard;
  private final AppData data;
  private final NodeMetrics metrics;

  /** For the container's proxy, which calls no method of it. */
  public DataResource() {
    this(null, null, null);
  }

  /** A resource behind {@code guard} for what is in {@code data}. */
  @Inject
  public DataResource(RequestGuard guard, AppData data, NodeMetrics metrics) {
    this.guard = guard;
    this.data = data;
    this.metrics = metrics;
  }

  /** Lists the keys of the app; or reads a value, where the query names its key. */
  @GET
  public Response get(@Context HttpServletRequest request) {
    return Deferral.defer(
        request,
        copy -> {
          KeyInUri uri = KeyInUri.of(copy);
          return guard.answerAppWithoutBody(
              copy, action(uri), authenticated -> listOrRead(authenticated, uri));
        });
  }

  /** Reads the value whose key is in the path. The key may hold slashes. */
  @GET
  @Path("{key: .+}")
  public Response getByPath(@Context HttpServletRequest request) {
    return get(request);
  }

  /** Does what {@link #get} does, for the route in the body of a request in a channel. */
  @POST
  public Response readInChannel(@Context HttpServletRequest request) {
    if (ChannelRoute.parse(request.getMethod(), PATH, request.getQueryString()).isEmpty()) {
      // Outside a channel, this path does not have the method.
      throw new NotAllowedException("GET", new String[] {"HEAD", "PUT", "DELETE", "OPTIONS"});
    }
    return Deferral.defer(request, this::answerInChannel);
  }

  private Response answerInChannel(HttpServletRequest request) {
    RouteTemplate.countAsGet(request, PATH);
    return guard.answerAppInChannel(
        request,
        "data.read",
        authenticated -> {
          KeyInUri read = KeyInUri.inChannel(request, authenticated.fields());
          RouteTemplate.countAsGet(request, read.template());
          authenticated.audit().action(action(read));
          return listOrRead(authenticated, read);
        });
  }

  /** Writes a value. As many members as the write concern demands have it when it is answered. */
  @PUT
  public Response put(@Context HttpServletRequest request) {
    return guard.deferApp(request, "data.write", data::write);
  }

  /** Deletes a value. */
  @DELETE
  public Response delete(@Context HttpServletRequest request) {
    return guard.deferApp(request, "data.delete", data::delete);
  }

  private static String action(KeyInUri uri) {
    return uri.namesKey() ? "data.read" : "data.list";
  }

  private JsonNode listOrRead(AppRequest authenticated, KeyInUri uri) {
    ReadMode mode = uri.mode();
    return uri.key()
        .map(key -> data.read(authenticated, key, mode))
        .orElseGet(() -> list(authenticated, uri, mode));
  }

  private JsonNode list(AppRequest authenticated, KeyInUri uri, ReadMode mode) {
    Optional<PageRequest> asked = PageRequest.of(uri);
    if (asked.isEmpty()) {
      return data.lists().all(authenticated, mode);
    }
    JsonNode page = data.lists().page(authenticated, asked.get(), mode);
    metrics.batches().countPage();
    return page;
  }
}
