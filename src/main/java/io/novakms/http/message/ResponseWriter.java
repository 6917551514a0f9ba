package io.novakms.http.message;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.util.function.Function;

/** Writes the answer of a resource that was called without JAX-RS, as this room's providers do. */
public final class ResponseWriter {
  private ResponseWriter() {}

  /** Writes {@code answer} as JSON. */
  public static void write(Response answer, HttpServletResponse response) throws IOException {
    writeHead(answer, response);
    if (answer.hasEntity()) {
      response.getOutputStream().write(Json.bytes(answer.getEntity()));
    }
  }

  /** Sets the status and the headers of {@code answer}, whose body is JSON. */
  public static void writeHead(Response answer, HttpServletResponse response) {
    response.setStatus(answer.getStatus());
    response.setContentType(MediaType.APPLICATION_JSON);
    answer
        .getHeaders()
        .forEach(
            (name, values) -> {
              if (!name.equalsIgnoreCase(HttpHeaders.CONTENT_TYPE)) {
                values.forEach(value -> response.addHeader(name, value.toString()));
              }
            });
  }

  /** Returns the response of {@code resource} to {@code request}, or that of its failure. */
  public static Response answer(
      Function<HttpServletRequest, Response> resource, HttpServletRequest request) {
    try {
      return resource.apply(request);
    } catch (WebApplicationException e) {
      return WebExceptionMapper.described(e.getResponse());
    } catch (RuntimeException | Error e) {
      return FaultMapper.answer(request, e);
    }
  }
}
