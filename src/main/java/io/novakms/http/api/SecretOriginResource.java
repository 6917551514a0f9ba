package io.novakms.http.api;

import io.novakms.attestation.OriginRecord;
import io.novakms.handover.OriginRecords;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.Optional;

/**
 * {@code GET /.well-known/secret-origin}: the origin record of one generation of the master secret.
 */
@ApplicationScoped
@Path("/.well-known/secret-origin")
@Produces(MediaType.APPLICATION_JSON)
@PubliclyLimited
public class SecretOriginResource {
  private final OriginRecords origins;

  /** For the container's proxy, which calls no method of it. */
  public SecretOriginResource() {
    this(null);
  }

  /** Creates the resource that publishes {@code origins}. */
  @Inject
  public SecretOriginResource(OriginRecords origins) {
    this.origins = origins;
  }

  /** Returns the record of the secret with this hash, also while the gate is closed. */
  @GET
  public Response record(@QueryParam("hash") String hash) {
    SecretHash wanted =
        KmsException.parse(
            () -> new SecretHash(String.valueOf(hash)),
            "'hash' must be the hash of a master secret: 0x and 64 hex digits");
    Optional<OriginRecord> origin = origins.find(wanted);
    if (origin.isEmpty()) {
      throw new KmsException(Kind.NOT_FOUND, "this node has no origin record for that hash");
    }
    return Response.ok(origin.get().toJson()).build();
  }
}
