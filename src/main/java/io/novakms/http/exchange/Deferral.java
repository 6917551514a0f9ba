package io.novakms.http.exchange;

import io.novakms.http.message.ResponseWriter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.Response;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/**
 * A route that may wait for other members or the disk, and therefore runs on a virtual thread once
 * the server's dispatch has found it. Used by one thread at a time.
 */
public final class Deferral {
  private final Function<HttpServletRequest, Response> route;
  private ObjIntConsumer<HttpServletRequest> observer = (_, _) -> {};

  private Deferral(Function<HttpServletRequest, Response> route) {
    this.route = route;
  }

  /**
   * Has {@link ExchangeFilter} run {@code route} later, or runs it now if there is no server.
   *
   * @param route gets a copy of the request. It must not use {@code request}, which the server may
   *     by then have reused for another client
   * @return the response that the resource method must return
   */
  public static Response defer(
      HttpServletRequest request, Function<HttpServletRequest, Response> route) {
    MemoryBudget.of(request).leaveServerThread();
    Optional<Exchange> exchange = Exchange.of(request);
    if (exchange.isEmpty()) {
      return route.apply(request);
    }
    exchange.get().defer(new Deferral(route));
    return Response.noContent().build();
  }

  /** Returns the route that was deferred for {@code request}, if any. */
  public static Optional<Deferral> of(HttpServletRequest request) {
    return Exchange.of(request).flatMap(Exchange::deferral);
  }

  /** Passes the copy of the request and the response's status to {@code observer}, later. */
  public void whenAnswered(ObjIntConsumer<HttpServletRequest> observer) {
    this.observer = observer;
  }

  /** Runs the route, and returns its response or that of its failure. */
  Response answer(DetachedRequest request) {
    Response response = ResponseWriter.answer(route, request);
    observer.accept(request, response.getStatus());
    return response;
  }
}
