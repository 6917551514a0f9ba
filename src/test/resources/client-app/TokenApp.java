package io.novakms.acceptance.app;

import io.novakms.client.JwtSigner;
import io.novakms.client.NovaKms;
import jakarta.annotation.security.DeclareRoles;
import jakarta.annotation.security.PermitAll;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Application;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.eclipse.microprofile.auth.LoginConfig;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.jwt.JsonWebToken;

/** Issues tokens as docs/guide/signing.md shows, and lets the server verify them. */
@ApplicationPath("/")
@ApplicationScoped
@LoginConfig(authMethod = "MP-JWT")
@DeclareRoles({"user", "admin"})
public class TokenApp extends Application {
  private static volatile String published = "tokens-1";

  /** The app's routes. */
  @Path("/")
  @RequestScoped
  public static class Routes {
    @Inject NovaKms kms;
    @Inject JsonWebToken caller;
    @Inject Config config;

    @GET
    @Path("token")
    @PermitAll
    public String token() {
      JwtSigner issuer = new JwtSigner(kms, "tokens-1");
      Instant now = Instant.now();
      String token =
          issuer.sign(
              Map.of(
                  "iss",
                  "https://shop.example",
                  "sub",
                  "ada",
                  "groups",
                  List.of("user"),
                  "jti",
                  UUID.randomUUID(),
                  "iat",
                  now,
                  "exp",
                  now.plusSeconds(600)));
      return token;
    }

    /** Replaces the key in the key set, and returns a token of the new key. */
    @GET
    @Path("replace-key")
    @PermitAll
    public String replaceKey() {
      published = "tokens-2";
      Instant now = Instant.now();
      Map<String, Object> claims = new HashMap<>();
      claims.putAll(Map.of("iss", "https://shop.example", "sub", "ada", "groups", List.of("user")));
      claims.putAll(Map.of("jti", UUID.randomUUID(), "iat", now, "exp", now.plusSeconds(600)));
      return new JwtSigner(kms, published).sign(claims);
    }

    /** The guide's header has a shorter time here, so that the test need not wait a minute. */
    @GET
    @Path("jwks.json")
    @Produces("application/json")
    @PermitAll
    public Response keySet() {
      return Response.ok(Map.of("keys", List.of(new JwtSigner(kms, published).jwk())))
          .header("Cache-Control", "max-age=2")
          .build();
    }

    @GET
    @Path("me")
    @RolesAllowed("user")
    public String me() {
      return caller.getSubject();
    }

    /** Does not read the token, so only the annotation keeps a caller out. */
    @GET
    @Path("orders")
    @RolesAllowed("user")
    public String orders() {
      return "orders";
    }

    @GET
    @Path("admin")
    @RolesAllowed("admin")
    public String admin() {
      return "admin";
    }

    @GET
    @Path("values/{key}")
    @PermitAll
    public String value(@PathParam("key") String key) {
      return config.getOptionalValue("nova-kms/" + key, String.class).orElse("unset");
    }
  }
}
