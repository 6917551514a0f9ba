package io.novakms.acceptance;

import jakarta.json.bind.annotation.JsonbTransient;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Application;

/** An app whose response shows whether JSON-B or Jackson wrote it. */
@ApplicationPath("/")
public class UserApp extends Application {
  /** Has a field that only JSON-B hides. */
  public static class User {
    public String name = "anna";
    @JsonbTransient public String passwordHash = "hidden";
  }

  /** Serves the user. */
  @Path("user")
  public static class Users {
    @GET
    @Produces("application/json")
    public User get() {
      return new User();
    }
  }
}
