package io.novakms.http;

import io.novakms.config.KmsConfig;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.http.message.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.EntityTag;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Request;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Describes the routes: {@code GET /} for a newcomer, and {@code GET /openapi.json} for programs.
 */
@ApplicationScoped
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@PubliclyLimited
public class OverviewResource {
  private final KmsConfig config;
  private final byte[] document = openApi();
  private final EntityTag tag = Etags.of(document);

  /** For the container's proxy, which calls no method of it. */
  public OverviewResource() {
    this(null);
  }

  /** An overview of a node that is set up as {@code config} says. */
  @Inject
  public OverviewResource(KmsConfig config) {
    this.config = config;
  }

  /** What this is and how to call it. */
  @GET
  public OverviewResponse overview() {
    return OverviewResponse.of(config.http().console());
  }

  /** The interface of this node in OpenAPI 3.1. */
  @GET
  @Path("openapi.json")
  public Response document(@Context Request request, @Context HttpServletResponse response) {
    return Etags.answer(
        request, response, tag, Response.ok(document, MediaType.APPLICATION_JSON_TYPE));
  }

  /** The OpenAPI document's UTF-8 bytes, as the build wrote them. */
  static byte[] openApi() {
    try (InputStream in = OverviewResource.class.getResourceAsStream("openapi.json")) {
      if (in == null) {
        throw new IllegalStateException("openapi.json is missing: Maven writes it at every build");
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
