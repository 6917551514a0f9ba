package io.novakms.client.wildfly;

import jakarta.servlet.Registration;
import jakarta.servlet.ServletContainerInitializer;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives an app on WildFly the JSON provider that it would have without this library.
 *
 * <p>WildFly replaces JSON-B with Jackson if any class in a WAR has one of Jackson's annotations,
 * and Jackson's own jars have such classes. Jackson ignores {@code JsonbTransient}, so hidden
 * fields would appear in responses. This library can't relocate Jackson, which is part of its API,
 * and can't always choose JSON-B, which would expose the fields that other apps hide with {@code
 * JsonIgnore}.
 *
 * <p>It must not use {@code HandlesTypes}, which searches the whole EAR and loads what it finds.
 */
public final class JsonProviderInitializer implements ServletContainerInitializer {
  private final Optional<AnnotatedClasses> annotated;

  /** Called by the server while it installs the app, and still has the app's index. */
  public JsonProviderInitializer() {
    annotated =
        Optional.ofNullable(System.getProperty("jboss.home.dir"))
            .map(home -> new AnnotatedClasses());
  }

  @Override
  public void onStartup(Set<Class<?>> unused, ServletContext app) throws ServletException {
    if (annotated.isEmpty()
        || !Boolean.parseBoolean(app.getInitParameter(JacksonPreference.PARAMETER))) {
      return;
    }
    Optional<String> reason = reasonForJackson(app, annotated.get());
    if (reason.isPresent()) {
      app.log(
          "Nova KMS: '%s' keeps Jackson, because %s."
              .formatted(app.getContextPath(), reason.get()));
      return;
    }
    // A context parameter can't be changed, but that of a servlet or filter takes precedence.
    Stream.<Registration>concat(
            app.getServletRegistrations().values().stream(),
            app.getFilterRegistrations().values().stream())
        .forEach(part -> part.setInitParameter(JacksonPreference.PARAMETER, "false"));
    app.log(
        "Nova KMS: '%s' keeps JSON-B. For Jackson, set the context parameter %s in web.xml."
            .formatted(app.getContextPath(), JacksonPreference.PARAMETER));
  }

  private static Optional<String> reasonForJackson(ServletContext app, AnnotatedClasses annotated)
      throws ServletException {
    JacksonPreference preference = new JacksonPreference(app, System.getProperties());
    Optional<List<String>> names = annotated.of(app.getClassLoader());
    try {
      if (names.isEmpty() && !preference.isSet()) {
        throw undecided(annotated.failure());
      }
      return preference.reason(names.orElse(List.of()));
    } catch (IOException e) {
      throw undecided(e);
    }
  }

  /** A guess could expose hidden fields, so the app must not start. */
  private static ServletException undecided(Exception cause) {
    return new ServletException(
        "Nova KMS can't tell whether this app uses JSON-B or Jackson; set the context parameter "
            + JacksonPreference.PARAMETER
            + " in web.xml",
        cause);
  }
}
