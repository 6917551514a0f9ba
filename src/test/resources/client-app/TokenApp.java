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
import java.time.Instant;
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
@DeclareRoles("user")
public class TokenApp extends Application {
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

    @GET
    @Path("jwks.json")
    @Produces("application/json")
    @PermitAll
    public Map<String, Object> keySet() {
      return Map.of("keys", List.of(new JwtSigner(kms, "tokens-1").jwk()));
    }

    @GET
    @Path("me")
    @RolesAllowed("user")
    public String me() {
      return caller.getSubject();
    }

    @GET
    @Path("values/{key}")
    @PermitAll
    public String value(@PathParam("key") String key) {
      return config.getOptionalValue("nova-kms/" + key, String.class).orElse("unset");
    }
  }
}
