package io.novakms.client.wildfly;

import jakarta.servlet.ServletContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out whether WildFly would prefer Jackson for an app even without this library.
 *
 * @param app the WAR
 * @param system the server's system properties
 */
record JacksonPreference(ServletContext app, Properties system) {
  static final String PARAMETER = "resteasy.preferJacksonOverJsonB";

  private static final String ATTRIBUTE = "resteasy-prefer-jackson-over-jsonb";
  private static final String CLIENT = "io.novakms.client.";
  private static final List<String> LIBRARY_PACKAGES =
      List.of(
          CLIENT,
          "com.fasterxml.jackson.annotation.",
          "com.fasterxml.jackson.databind.",
          "tools.jackson.databind.");
  private static final Pattern JACKSON = Pattern.compile("(com/fasterxml|tools)/jackson/");
  private static final Pattern SERVER_FILE =
      Pattern.compile(" (?:-c|--server-config|--read-only-server-config)[= ](.+?\\.xml)");

  /**
   * Returns why the app has Jackson, or empty if this library is the only cause.
   *
   * @param names the classes in the WAR that have Jackson's annotations
   */
  Optional<String> reason(List<String> names) throws IOException {
    for (String name : names) {
      if (LIBRARY_PACKAGES.stream().noneMatch(name::startsWith)) {
        return Optional.of(name + " has a Jackson annotation");
      }
    }
    // Without any annotation in the WAR, only a setting can have chosen Jackson.
    if (names.isEmpty() || isSet()) {
      return Optional.of(PARAMETER + " is set");
    }
    // An app that calls the Jackson in its WAR would package it without this library, too.
    boolean isPackaged = names.stream().anyMatch(name -> !name.startsWith(CLIENT));
    return isPackaged
        ? callerIn("/WEB-INF/classes/").map(file -> file + " uses it")
        : Optional.empty();
  }

  /** Returns whether the app or the server has chosen the provider explicitly. */
  boolean isSet() throws IOException {
    return isSetByApp() || isSetByServer();
  }

  private boolean isSetByApp() throws IOException {
    for (URL fragment :
        Collections.list(app.getClassLoader().getResources("META-INF/web-fragment.xml"))) {
      if (xml(fragment.openStream()).contains(PARAMETER)) {
        return true;
      }
    }
    return xml(app.getResourceAsStream("/WEB-INF/web.xml")).contains(PARAMETER)
        || xml(app.getResourceAsStream("/WEB-INF/jboss-web.xml")).contains(PARAMETER);
  }

  /** Reads the server's file, because apps are deployed while its management is still starting. */
  private boolean isSetByServer() throws IOException {
    if (system.getProperty(PARAMETER) != null) {
      return true;
    }
    Matcher option = SERVER_FILE.matcher(system.getProperty("sun.java.command", ""));
    String name =
        option.find()
            ? option.group(1)
            : system.getProperty("jboss.server.default.config", "standalone.xml");
    Path file = Path.of(system.getProperty("jboss.server.config.dir", "")).resolve(name);
    return Files.exists(file) && xml(Files.newInputStream(file)).contains(ATTRIBUTE);
  }

  /** Returns a class file at or below {@code path} that refers to Jackson. */
  private Optional<String> callerIn(String path) throws IOException {
    if (path.endsWith("/")) {
      for (String child :
          Objects.requireNonNullElse(app.getResourcePaths(path), Set.<String>of())) {
        Optional<String> caller = callerIn(child);
        if (caller.isPresent()) {
          return caller;
        }
      }
    }
    boolean isCaller =
        path.endsWith(".class") && JACKSON.matcher(text(app.getResourceAsStream(path))).find();
    return isCaller ? Optional.of(path) : Optional.empty();
  }

  /** Returns a file without its comments, and without the zero bytes of UTF-16. */
  private static String xml(InputStream file) throws IOException {
    return text(file).replace("\0", "").replaceAll("(?s)<!--.*?-->", "");
  }

  private static String text(InputStream file) throws IOException {
    try (file) {
      return file == null ? "" : new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }
}
