package io.novakms.http.message;

import io.novakms.model.KmsException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.util.function.Function;

/** Writes the answer of a resource that was called without JAX-RS, as this room's providers do. */
public final class ResponseWriter {
  private ResponseWriter() {}

  /** Has {@code resource} answer {@code request}, and writes that, or its failure, as JSON. */
  public static void write(
      Function<HttpServletRequest, Response> resource,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    Response answer = answer(resource, request);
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
    response.getOutputStream().write(Json.bytes(answer.getEntity()));
  }

  private static Response answer(
      Function<HttpServletRequest, Response> resource, HttpServletRequest request) {
    try {
      return resource.apply(request);
    } catch (KmsException e) {
      return Errors.answer(e);
    } catch (RuntimeException | Error e) {
      return FaultMapper.answer(request, e);
    }
  }
}
