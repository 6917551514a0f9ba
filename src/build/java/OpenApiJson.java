import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.ObjectMapper;

/** Writes the document that a node serves as {@code /openapi.json}. */
final class OpenApiJson {
  /** What the YAML file names once and uses often; its users have it in full. */
  private static final String SHARED = "x-headers";

  /**
   * How often all of that may be used together: the parser's own limit is for files of strangers.
   */
  private static final int MOST_USES = 1000;

  private OpenApiJson() {}

  /**
   * Runs in the build.
   *
   * @param arguments the YAML file, the version to put into it, and the JSON file
   * @throws IOException where a file can't be read or written
   */
  public static void main(String[] arguments) throws IOException {
    Path to = Path.of(arguments[2]);
    try (Reader yaml = Files.newBufferedReader(Path.of(arguments[0]))) {
      LoaderOptions options = new LoaderOptions();
      options.setMaxAliasesForCollections(MOST_USES);
      Map<String, Object> document = new Yaml(options).load(yaml);
      document.remove(SHARED);
      @SuppressWarnings("unchecked")
      Map<String, Object> info = (Map<String, Object>) document.get("info");
      info.put("version", arguments[1]);
      Files.createDirectories(to.getParent());
      new ObjectMapper().writeValue(to.toFile(), document);
    }
  }
}
