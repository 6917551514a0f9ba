package io.novakms.client.wildfly;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonRootName;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeId;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.JsonView;
import jakarta.servlet.Registration;
import jakarta.servlet.ServletContainerInitializer;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.HandlesTypes;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives an app on WildFly the JSON provider that it would have without this library.
 *
 * <p>WildFly replaces JSON-B with Jackson if any class in a WAR has one of the annotations below
 * (its {@code Jackson2Annotations}), and Jackson's own jars have such classes. Jackson ignores
 * {@code JsonbTransient}, so hidden fields would appear in responses. This library can't relocate
 * Jackson, which is part of its API, and can't always choose JSON-B, which would expose the fields
 * that other apps hide with {@code JsonIgnore}.
 */
@HandlesTypes({
  JacksonAnnotation.class,
  JacksonInject.class,
  JsonAnyGetter.class,
  JsonAnySetter.class,
  JsonAutoDetect.class,
  JsonBackReference.class,
  JsonClassDescription.class,
  JsonCreator.class,
  JsonEnumDefaultValue.class,
  JsonFilter.class,
  JsonFormat.class,
  JsonGetter.class,
  JsonIdentityInfo.class,
  JsonIdentityReference.class,
  JsonIgnore.class,
  JsonIgnoreProperties.class,
  JsonIgnoreType.class,
  JsonInclude.class,
  JsonManagedReference.class,
  JsonProperty.class,
  JsonPropertyDescription.class,
  JsonPropertyOrder.class,
  JsonRawValue.class,
  JsonRootName.class,
  JsonSetter.class,
  JsonSubTypes.class,
  JsonTypeId.class,
  JsonTypeInfo.class,
  JsonTypeName.class,
  JsonUnwrapped.class,
  JsonValue.class,
  JsonView.class
})
public final class JsonProviderInitializer implements ServletContainerInitializer {
  /** Called by the server. */
  public JsonProviderInitializer() {}

  @Override
  public void onStartup(Set<Class<?>> annotated, ServletContext app) throws ServletException {
    if (System.getProperty("jboss.home.dir") == null
        || !Boolean.parseBoolean(app.getInitParameter(JacksonPreference.PARAMETER))) {
      return;
    }
    Optional<String> reason;
    try {
      reason =
          new JacksonPreference(app, System.getProperties())
              .reason(Objects.requireNonNullElse(annotated, Set.of()));
    } catch (IOException e) {
      throw new ServletException(
          "Nova KMS can't tell whether this app uses JSON-B or Jackson; set the context parameter "
              + JacksonPreference.PARAMETER
              + " in web.xml",
          e);
    }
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
}
