package io.novakms.http;

import io.novakms.http.guard.PubliclyLimited;
import io.novakms.http.message.Etags;
import jakarta.enterprise.context.ApplicationScoped;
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

/** {@code GET /openapi.json}: what every route takes and answers, for programs. */
@ApplicationScoped
@Path("/openapi.json")
@Produces(MediaType.APPLICATION_JSON)
@PubliclyLimited
public class OpenApiResource {
  private final byte[] document = bytes();
  private final EntityTag tag = Etags.of(document);

  /** This document: the interface of this node in OpenAPI 3.1. */
  @GET
  public Response document(@Context Request request, @Context HttpServletResponse response) {
    return Etags.answer(
        request, response, tag, Response.ok(document, MediaType.APPLICATION_JSON_TYPE));
  }

  /** The document's UTF-8 bytes, as the build wrote them. */
  static byte[] bytes() {
    try (InputStream in = OpenApiResource.class.getResourceAsStream("openapi.json")) {
      if (in == null) {
        throw new IllegalStateException("openapi.json is missing: Maven writes it at every build");
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
