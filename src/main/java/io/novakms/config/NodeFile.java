package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The {@code node.env} in {@code KMS_NODE_DIR}, as it was at one moment.
 *
 * <p>It is not registered with the server. Only the node's loader consults it, so that neither
 * other applications nor the server's tools can list its secrets.
 */
public final class NodeFile implements ConfigSource {
  /** The name of the file in a node's directory. */
  public static final String NAME = "node.env";

  /** The name of the setting that names the directory. */
  public static final String DIRECTORY = "KMS_NODE_DIR";

  /**
   * The system property with which {@code nova-kms server} ranks the file above the environment
   * that the node inherits.
   */
  public static final String OVERRIDES_ENVIRONMENT = "io.novakms.file.overrides.environment";

  private static final int BELOW_ENVIRONMENT = 250;
  private static final int ABOVE_ENVIRONMENT = 350;
  private static final Pattern PROFILE = Pattern.compile("^(%[^.]+\\.|_[A-Z0-9]+_)");
  private static final Pattern NOT_IN_VARIABLES = Pattern.compile("\\W");

  private final Path directory;
  private final boolean overridesEnvironment;
  private final Map<String, String> values;
  private final List<SettingsText.Malformed> malformed = new ArrayList<>();
  private final String text;
  private final FileTime written;

  private NodeFile(Path directory, boolean overridesEnvironment, String text, FileTime written) {
    this.directory = directory;
    this.overridesEnvironment = overridesEnvironment;
    this.text = text;
    this.written = written;
    this.values = Collections.unmodifiableMap(SettingsText.parse(text, malformed::add));
  }

  /**
   * Reads the file in the absolute path {@code directory}.
   *
   * @throws InvalidValueException with the cause, if the file can't be read
   */
  static NodeFile read(Path directory, boolean overridesEnvironment) {
    Path path = directory.resolve(NAME);
    try {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      require(attributes.isRegularFile(), path + " is not a regular file");
      try (InputStream in = Files.newInputStream(path)) {
        byte[] content = in.readNBytes(SettingsText.MAX_BYTES + 1);
        require(content.length <= SettingsText.MAX_BYTES, path + " is larger than 1 MiB");
        return new NodeFile(
            directory,
            overridesEnvironment,
            TextFile.decode(content),
            attributes.lastModifiedTime());
      }
    } catch (TextFile.EncodingException e) {
      throw new InvalidValueException(e.messageFor(path));
    } catch (IOException e) {
      throw new InvalidValueException(cause(path, e));
    }
  }

  /** Reads the same file as it is now. It fails as {@link #read} does. */
  NodeFile readAgain() {
    return read(directory, overridesEnvironment);
  }

  /**
   * Returns the {@code cause} of a failed reading in a form that reveals nothing of the machine.
   */
  String withoutPaths(String cause) {
    return cause
        .replace(getName(), NAME)
        .replace(directory.toString(), DIRECTORY)
        .replace(user(), "the server's user");
  }

  private static String user() {
    return "the user " + System.getProperty("user.name");
  }

  private static String cause(Path path, IOException failure) {
    Path directory = path.getParent();
    if (failure instanceof AccessDeniedException) {
      return user() + " may not read " + path;
    }
    if (Files.isRegularFile(directory)) {
      return directory + " is a file, not a directory";
    }
    if (failure instanceof NoSuchFileException) {
      return (Files.isDirectory(directory) ? path : directory) + " does not exist";
    }
    String reason =
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    return path + " can't be read (" + Objects.toString(reason, "no reason given") + ")";
  }

  /**
   * Returns whether the node reads {@code name} from the file by itself. Other lines are for the
   * scripts that start a server, or for Java.
   */
  public static boolean isForNode(String name) {
    String bare = PROFILE.matcher(name).replaceFirst("");
    return name.equals(Profiles.VARIABLE)
        || Settings.ALL.stream().flatMap(Setting::names).anyMatch(bare::equals);
  }

  /** Returns the directory from which the file's relative paths start. */
  Path directory() {
    return directory;
  }

  /** Returns an entry for each malformed line. */
  List<IgnoredSetting> ignoredLines() {
    return malformed.stream()
        .map(
            line ->
                new IgnoredSetting("line " + line.line() + " of " + NAME, line.warning(getName()))
                    .refusedAtStart("a setting, or a comment that starts with #"))
        .toList();
  }

  /** Returns each line's name and value in order, with repeated names. They contain secrets. */
  List<Map.Entry<String, String>> assignments() {
    return text.lines()
        .flatMap(line -> SettingsText.parse(line, any -> {}).entrySet().stream())
        .toList();
  }

  /** Returns a value that changes with the file's lines, except comments. It contains secrets. */
  Object content() {
    return List.of(assignments(), unendedLine());
  }

  /** Returns the numbers of the malformed lines. */
  List<String> malformedLines() {
    return malformed.stream().map(line -> Integer.toString(line.line())).toList();
  }

  /** Returns what follows the last line break. It may contain a secret. */
  String unendedLine() {
    return text.substring(Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1);
  }

  /** Returns a value that changes whenever the file is written. It contains the file's secrets. */
  Object version() {
    return List.of(written, text);
  }

  @Override
  public Set<String> getPropertyNames() {
    return values.keySet();
  }

  /** Finds a name as in the environment (MicroProfile Config 3.0, "Default ConfigSources"). */
  @Override
  public String getValue(String name) {
    String variable = NOT_IN_VARIABLES.matcher(name).replaceAll("_");
    return values.getOrDefault(
        name, values.getOrDefault(variable, values.get(variable.toUpperCase(Locale.ROOT))));
  }

  @Override
  public String getName() {
    return directory.resolve(NAME).toString();
  }

  @Override
  public int getOrdinal() {
    return overridesEnvironment ? ABOVE_ENVIRONMENT : BELOW_ENVIRONMENT;
  }
}
