package io.novakms.http.api;

import io.novakms.auth.ClientAddressResolver;
import io.novakms.config.KmsConfig;
import io.novakms.http.guard.InboundRequest;
import io.novakms.http.guard.ScrapeAccess;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.ScrapeFormat;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;

/**
 * {@code GET /prometheus}: the metrics, for whom {@link ScrapeAccess} lets in. In OpenMetrics where
 * that is asked for, else in Prometheus' own text format, whatever else is.
 */
@ApplicationScoped
@Path("/prometheus")
public class PrometheusResource {
  private static final String OPEN_METRICS = "openmetrics-text";

  private final NodeMetrics metrics;
  private final ScrapeAccess access;

  /** For the container's proxy, which calls no method of it. */
  public PrometheusResource() {
    this.metrics = null;
    this.access = null;
  }

  /** A resource that shows {@code metrics}. */
  @Inject
  public PrometheusResource(NodeMetrics metrics, KmsConfig config, ClientAddressResolver clients) {
    this.metrics = metrics;
    this.access = new ScrapeAccess(config.metrics(), clients);
  }

  /** The metrics now. Nothing is asked of anyone for it. */
  @GET
  public Response scrape(@Context HttpServletRequest request, @Context HttpHeaders headers) {
    if (!access.settings().enabled()) {
      throw new NotFoundException();
    }
    access.require(new InboundRequest(request));
    ScrapeFormat format = format(headers);
    return Response.ok(metrics.scrape(format)).type(format.contentType()).build();
  }

  /** What the client likes best of what there is. */
  private static ScrapeFormat format(HttpHeaders headers) {
    for (MediaType type : headers.getAcceptableMediaTypes()) {
      if (OPEN_METRICS.equals(type.getSubtype())) {
        return ScrapeFormat.OPEN_METRICS;
      } else if (type.isCompatible(MediaType.TEXT_PLAIN_TYPE)) {
        break;
      }
    }
    return ScrapeFormat.TEXT;
  }
}
