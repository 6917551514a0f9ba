package io.novakms.http.console;

import io.novakms.auth.ClientAddressResolver;
import io.novakms.config.KmsConfig;
import io.novakms.http.console.ConsoleFiles.ConsoleFile;
import io.novakms.http.guard.InboundRequest;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.http.guard.ScrapeAccess;
import io.novakms.http.message.DisplayText;
import io.novakms.http.message.Etags;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.RecentRequests.Totals;
import io.novakms.node.CurrentFindings;
import io.novakms.node.Finding;
import io.novakms.node.Maintenance;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.Verdicts;
import io.novakms.peer.ServiceVerdict;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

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
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:;"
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

  /** While someone watches the page, a failed member shows after about this time. */
  private static final Duration MAX_PROBE_AGE = Duration.ofSeconds(5);

  private final ConsoleFiles files = new ConsoleFiles();
  private final NodeObserver observer;
  private final Maintenance maintenance;
  private final KmsConfig config;
  private final NodeMetrics metrics;
  private final ClientAddressResolver clients;

  /** For the container's proxy, which calls no method of it. */
  public ConsoleResource() {
    this(null, null, null, null, null);
  }

  /** A console that shows what {@code observer} sees and {@code metrics} counted. */
  @Inject
  public ConsoleResource(
      NodeObserver observer,
      KmsConfig config,
      NodeMetrics metrics,
      ClientAddressResolver clients,
      Maintenance maintenance) {
    this.maintenance = maintenance;
    this.observer = observer;
    this.config = config;
    this.metrics = metrics;
    this.clients = clients;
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
    // Relative, so that it stays inside a front's path prefix. JAX-RS would make it absolute.
    response.setHeader(HttpHeaders.LOCATION, PATH.substring(1) + "/");
    return Response.status(Status.FOUND).build();
  }

  /** What the page shows. An enclave tells about its traffic only those who may read metrics. */
  @GET
  @Path("state")
  @Produces(MediaType.APPLICATION_JSON)
  public JsonNode state(@Context HttpServletRequest request) {
    requireOn();
    observer.renewProbes(observer.snapshot(), MAX_PROBE_AGE);
    return stateOf(!config.inEnclave() || mayReadMetrics(request));
  }

  /** Returns what the page shows, with or without the apps' requests and the last backup. */
  public JsonNode stateOf(boolean showsTraffic) {
    Optional<Totals> requests =
        showsTraffic ? Optional.of(metrics.requests().recent()) : Optional.empty();
    NodeSnapshot now = observer.snapshot();
    KmsConfig live = observer.settings().current();
    List<Finding> findings = CurrentFindings.of(observer, now, live, DisplayText::text);
    ServiceVerdict verdict = Verdicts.of(observer.rules(), now, findings);
    return ConsoleResponse.of(now, verdict, live, metrics, maintenance.drainProgress())
        .with("findings", findings)
        .with(
            "problems",
            Stream.concat(observer.urlProblem().stream(), observer.dataProblem().stream()).toList())
        .with(
            "vitals",
            ConsoleVitals.of(observer.vitals(), now, config, observer.certificates(), requests))
        .json();
  }

  private boolean mayReadMetrics(HttpServletRequest request) {
    return config.metrics().enabled()
        && new ScrapeAccess(config.metrics(), clients).admits(new InboundRequest(request));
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
