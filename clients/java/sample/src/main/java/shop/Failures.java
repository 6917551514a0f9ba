package shop;

import io.novakms.client.NovaKmsException.SecretNotSet;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import jakarta.json.bind.JsonbException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.Status;
import jakarta.ws.rs.ext.ExceptionMapper;
import jakarta.ws.rs.ext.Provider;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Answers 503 while the cluster or the password is unavailable, even if JPA wraps that failure. */
@Provider
public class Failures implements ExceptionMapper<RuntimeException> {
  private static final Logger LOG = System.getLogger(Failures.class.getName());

  @Override
  public Response toResponse(RuntimeException failure) {
    if (failure instanceof WebApplicationException refusal) {
      return refusal.getResponse();
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof Unavailable
          || cause instanceof Undecided
          || cause instanceof SecretNotSet) {
        LOG.log(Level.WARNING, cause.getMessage());
        return Response.status(Status.SERVICE_UNAVAILABLE).header("Retry-After", 1).build();
      }
      if (cause instanceof JsonbException) {
        return Response.status(Status.BAD_REQUEST).build();
      }
    }
    LOG.log(Level.ERROR, "The request failed", failure);
    return Response.serverError().build();
  }
}
