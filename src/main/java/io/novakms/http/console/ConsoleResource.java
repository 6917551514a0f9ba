package io.novakms.http.console;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.config.KmsConfig;
import io.novakms.http.console.ConsoleFiles.ConsoleFile;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.http.message.Etags;
import io.novakms.metrics.NodeMetrics;
import io.novakms.node.NodeObserver;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Request;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.Status;
import java.util.Map;

/**
 * {@code /console/}: a page that shows this node and its cluster to people. It only reads, and
 * there is nothing secret in it. {@link ConsoleEnabledFilter} turns it off.
 *
 * <p>The server could serve the files by itself, but each one does that in its own way; so headers,
 * tags and the list of what is served are here.
 */
@ApplicationScoped
@Path(ConsoleResource.PATH)
@PubliclyLimited
public class ConsoleResource {
  /** Where it is. */
  public static final String PATH = "/console";

  /** What a browser is to allow the page: its own files and its own state, and nothing else. */
  public static final Map<String, String> RESTRAINTS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
              + " require-trusted-types-for 'script'; trusted-types 'none'",
          "Referrer-Policy",
          "no-referrer",
          "Permissions-Policy",
          "accelerometer=(), camera=(), display-capture=(), geolocation=(), gyroscope=(),"
              + " microphone=(), payment=(), usb=()",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Cross-Origin-Opener-Policy",
          "same-origin");

  private final ConsoleFiles files = new ConsoleFiles();
  private final NodeObserver observer;
  private final KmsConfig config;
  private final NodeMetrics metrics;

  /** For the container's proxy, which calls no method of it. */
  public ConsoleResource() {
    this(null, null, null);
  }

  /** A console that shows what {@code observer} sees and {@code metrics} counted. */
  @Inject
  public ConsoleResource(NodeObserver observer, KmsConfig config, NodeMetrics metrics) {
    this.observer = observer;
    this.config = config;
    this.metrics = metrics;
  }

  /** The page; without the slash at the end, where it is, since its files are beside it. */
  @GET
  public Response page(
      @Context HttpServletRequest request,
      @Context HttpServletResponse response,
      @Context Request conditions,
      @Context ServletContext war) {
    requireOn();
    if (request.getRequestURI().endsWith("/")) {
      return file(ConsoleFiles.PAGE, response, conditions, war);
    }
    // Not by JAX-RS, which would make the address absolute, as it is seen behind a proxy.
    response.setHeader(HttpHeaders.LOCATION, request.getContextPath() + PATH + "/");
    return Response.status(Status.FOUND).build();
  }

  /** What the page shows. */
  @GET
  @Path("state")
  @Produces(MediaType.APPLICATION_JSON)
  public JsonNode state() {
    requireOn();
    return ConsoleResponse.of(observer.snapshot(), config, metrics).json();
  }

  /** One of its files. */
  @GET
  @Path("{name}")
  public Response file(
      @PathParam("name") String name,
      @Context HttpServletResponse response,
      @Context Request conditions,
      @Context ServletContext war) {
    requireOn();
    ConsoleFile file = files.find(name, war).orElseThrow(NotFoundException::new);
    Response answer =
        Etags.answer(conditions, response, file.tag(), Response.ok(file.bytes()).type(file.type()));
    RESTRAINTS.forEach(response::setHeader);
    return answer;
  }

  /** However the request was spelled: {@link ConsoleEnabledFilter} sees paths, and not routes. */
  private void requireOn() {
    if (!config.http().console()) {
      throw new NotFoundException();
    }
  }
}
