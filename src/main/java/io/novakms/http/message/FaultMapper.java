package io.novakms.http.message;

import io.novakms.model.KmsException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.ExceptionMapper;
import jakarta.ws.rs.ext.Provider;

/**
 * Answers a refusal with its status, and any other failure with a 500 that has no detail. The log
 * has the failure, under the id that the caller gets.
 */
@Provider
public class FaultMapper implements ExceptionMapper<Throwable> {
  /** The attribute of a request that has the failure, for the filters around JAX-RS. */
  public static final String FAULT = "io.novakms.http.fault";

  @Context private HttpServletRequest request;

  @Override
  public Response toResponse(Throwable fault) {
    return answer(request, fault);
  }

  static Response answer(HttpServletRequest request, Throwable fault) {
    if (!(fault instanceof KmsException)) {
      request.setAttribute(FAULT, fault);
    }
    return Errors.answer(fault);
  }
}
