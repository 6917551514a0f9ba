package io.novakms.client.wildfly;

import jakarta.servlet.ServletContext;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/**
 * Finds the classes that make WildFly choose Jackson for a WAR, in the places that WildFly indexes
 * for it: the WAR itself, and the jars that only its {@code Class-Path} makes visible. An EAR's
 * library directory and its other modules do not count.
 */
final class AnnotatedClasses {
  private static final String CLASSES = "/WEB-INF/classes/";

  /** The annotations in WildFly's {@code Jackson2Annotations}. */
  private static final Set<String> ANNOTATIONS =
      Stream.of(
              """
              JacksonAnnotation JacksonInject JsonAnyGetter JsonAnySetter JsonAutoDetect
              JsonBackReference JsonClassDescription JsonCreator JsonEnumDefaultValue JsonFilter
              JsonFormat JsonGetter JsonIdentityInfo JsonIdentityReference JsonIgnore
              JsonIgnoreProperties JsonIgnoreType JsonInclude JsonManagedReference JsonProperty
              JsonPropertyDescription JsonPropertyOrder JsonRawValue JsonRootName JsonSetter
              JsonSubTypes JsonTypeId JsonTypeInfo JsonTypeName JsonUnwrapped JsonValue JsonView
              """
                  .split("\\s+"))
          .map(name -> "Lcom/fasterxml/jackson/annotation/" + name + ";")
          .collect(Collectors.toUnmodifiableSet());

  private final ServletContext app;
  private final SortedSet<String> names = new TreeSet<>();

  private AnnotatedClasses(ServletContext app) {
    this.app = app;
  }

  /** Returns the names of the classes that have one of Jackson's annotations, in order. */
  static List<String> of(ServletContext app) throws IOException {
    AnnotatedClasses found = new AnnotatedClasses(app);
    found.read(CLASSES);
    found.read("/WEB-INF/lib/");
    found.readClassPath();
    return List.copyOf(found.names);
  }

  private void read(String path) throws IOException {
    if (path.endsWith("/")) {
      for (String child :
          Objects.requireNonNullElse(app.getResourcePaths(path), Set.<String>of())) {
        read(child);
      }
    } else if (path.matches("(?i)/WEB-INF/lib/[^/]+\\.jar")) {
      try (ZipFile jar = new ZipFile(app.getRealPath(path))) {
        for (ZipEntry entry : Collections.list(jar.entries())) {
          try (InputStream file = jar.getInputStream(entry)) {
            check(entry.getName(), file);
          }
        }
      }
    } else if (path.endsWith(".class")) {
      try (InputStream file = app.getResourceAsStream(path)) {
        check(path.replaceFirst("^/WEB-INF/(classes|lib/[^/]+)/", ""), file);
      }
    }
  }

  private void readClassPath() throws IOException {
    String entries;
    try (InputStream file = app.getResourceAsStream("/META-INF/MANIFEST.MF")) {
      Manifest manifest = file == null ? new Manifest() : new Manifest(file);
      entries = manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
    }
    if (entries == null) {
      return;
    }
    for (URL root : Collections.list(app.getClassLoader().getResources(""))) {
      String ear = root.getFile().replaceFirst("(\\.ear/)[^/]+/WEB-INF/.*", "$1");
      if (!ear.equals(root.getFile())) {
        readFromEar(root.getProtocol(), ear, entries.strip().split("\\s+"));
        return;
      }
    }
  }

  private void readFromEar(String protocol, String ear, String[] jars) throws IOException {
    String modules = JacksonPreference.xml(open(protocol, ear + "META-INF/application.xml"));
    String libraries =
        modules.contains("<library-directory>")
            ? modules.replaceFirst("(?s).*<library-directory>\\s*/?([^<]*?)/?\\s*<.*", "$1/")
            : "lib/";
    for (String entry : jars) {
      String jar = entry.replaceFirst("^\\./", "");
      boolean isModule = modules.replaceAll("\\s", "").contains(">" + jar + "</ejb>");
      if (jar.endsWith(".jar") && !jar.startsWith(libraries) && !isModule) {
        readJar(open(protocol, ear + jar));
      }
    }
  }

  /** WildFly's virtual file system opens a jar that it has mounted as a stream of entries. */
  private void readJar(InputStream file) throws IOException {
    try (ZipInputStream jar = file instanceof ZipInputStream zip ? zip : new ZipInputStream(file)) {
      for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
        check(entry.getName(), jar);
      }
    }
  }

  /** Opens a file, which is empty if it does not exist. The path need not be valid in a URI. */
  @SuppressWarnings("deprecation")
  private static InputStream open(String protocol, String path) throws IOException {
    try {
      return new URL(protocol, "", path).openStream();
    } catch (FileNotFoundException e) {
      return InputStream.nullInputStream();
    }
  }

  private void check(String name, InputStream file) throws IOException {
    if (name.endsWith(".class")
        && ClassFile.annotations(file.readAllBytes()).stream()
            .filter(Objects::nonNull)
            .anyMatch(ANNOTATIONS::contains)) {
      names.add(name.replaceFirst("\\.class$", "").replace('/', '.'));
    }
  }
}
