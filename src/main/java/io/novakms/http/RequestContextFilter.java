package io.novakms.http;

import io.novakms.auth.ClientAddressResolver;
import io.novakms.diagnostics.LogContext;
import io.novakms.diagnostics.RepeatedLines;
import io.novakms.http.api.DirectRoutes;
import io.novakms.http.api.DirectRoutes.Route;
import io.novakms.http.exchange.Deferral;
import io.novakms.http.exchange.ExchangeFilter;
import io.novakms.http.exchange.Lazy;
import io.novakms.http.guard.RouteTemplate;
import io.novakms.http.message.RequestId;
import io.novakms.http.message.ResponseHeaders;
import io.novakms.http.message.ResponseWriter;
import io.novakms.http.warmup.OwnRequests;
import io.novakms.http.warmup.ScratchEntry;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.RequestMeters;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

/**
 * Wraps the handling of every request that reaches this application: gives it its id, with which
 * every log line begins meanwhile, sets the headers that every answer has, and measures it. Hands
 * it to its resource at once where {@link DirectRoutes} knows that, and else to JAX-RS.
 */
public class RequestContextFilter implements Filter {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  private final RepeatedLines repeated = new RepeatedLines(System::nanoTime);
  @Inject private Provider<DirectRoutes> routes;
  @Inject private Provider<NodeMetrics> metrics;
  @Inject private Provider<ClientAddressResolver> clients;
  @Inject private Provider<OwnRequests> own;

  /** Runs in a container, after all that is injected. */
  @Inject
  void keepBeans() {
    routes = new Lazy<>(routes);
    metrics = new Lazy<>(metrics);
    clients = new Lazy<>(clients);
    own = new Lazy<>(own);
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain rest)
      throws IOException, ServletException {
    HttpServletRequest asked = (HttpServletRequest) request;
    HttpServletResponse answer = (HttpServletResponse) response;
    repeated
        .leftOut()
        .forEach(
            (kind, many) ->
                LOG.log(Level.WARNING, "{0} more lines within a minute like: {1}", many, kind));
    LogContext context = LogContext.request(RequestId.of(asked, clients.get()), repeated);
    request.setAttribute(ExchangeFilter.LOG_CONTEXT, context);
    Runnable leave = context.enter();
    try {
      ResponseHeaders.set(asked, answer);
      if (request.getDispatcherType() == DispatcherType.REQUEST) {
        measured(asked, answer, rest);
      } else {
        // The error page of a request that is measured already.
        rest.doFilter(request, response);
      }
    } finally {
      leave.run();
    }
  }

  private void measured(HttpServletRequest request, HttpServletResponse response, FilterChain rest)
      throws IOException, ServletException {
    Optional<ScratchEntry> scratch = own.get().entryOf(request);
    RequestMeters meters = scratch.map(ScratchEntry::metrics).orElse(metrics.get()).requests();
    long start = meters.now();
    Optional<Route> route = scratch.map(ScratchEntry::routes).orElse(routes.get()).of(request);
    // The server answers an uncaught exception so.
    int status = HttpServletResponse.SC_INTERNAL_SERVER_ERROR;
    try {
      if (route.isPresent()) {
        ResponseWriter.write(ResponseWriter.answer(route.get().method(), request), response);
      } else {
        rest.doFilter(request, response);
      }
      status = response.getStatus();
    } finally {
      String template = route.isPresent() ? route.get().template() : RouteTemplate.of(request);
      ObjIntConsumer<HttpServletRequest> record =
          (answered, result) -> {
            Optional<String> read = RouteTemplate.countedAsGet(answered);
            String method = read.isPresent() ? "GET" : answered.getMethod();
            meters.record(method, read.orElse(template), result, start);
          };
      Optional<Deferral> deferral = Deferral.of(request);
      if (deferral.isPresent()) {
        deferral.get().whenAnswered(record);
      } else {
        record.accept(request, status);
      }
    }
  }
}
