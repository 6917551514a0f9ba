package io.novakms.acceptance.app;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.novakms.client.NovaKms;
import io.novakms.client.Value;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.time.Duration;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** What an app does with the client library on a Jakarta EE server. */
@Path("/")
@RequestScoped
public class PasswordPage {
  @Inject
  @ConfigProperty(name = "nova-kms/db.password")
  Provider<String> password;

  @Inject
  @ConfigProperty(name = "nova-kms-secret/openai.key")
  Provider<String> secret;

  @Inject Config config;

  @Inject NovaKms kms;

  /** The password as configuration. */
  @GET
  @Path("configured")
  public String configured() {
    return shown(password::get);
  }

  /** A secret as configuration. */
  @GET
  @Path("secret")
  public String secret() {
    return shown(secret::get);
  }

  /** The value of any key as configuration. */
  @GET
  @Path("values/{key}")
  public String value(@PathParam("key") String key) {
    return shown(() -> config.getValue("nova-kms/" + key, String.class));
  }

  /** The same, asked of the cluster. */
  @GET
  @Path("asked")
  public String asked() {
    return shown(
        () -> kms.within(Duration.ofSeconds(5)).get("db.password").map(Value::text).orElse(""));
  }

  /** A value as the app's own Jackson 2 writes it. */
  @GET
  @Path("json")
  public String json() {
    return new ObjectMapper().valueToTree(kms.get("db.password").orElseThrow()).toString();
  }

  private static String shown(Provider<String> value) {
    try {
      return value.get();
    } catch (RuntimeException e) {
      return "not now: " + e;
    }
  }
}
