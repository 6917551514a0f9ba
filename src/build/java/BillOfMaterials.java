import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes the CycloneDX bill of materials describe the release archive. Maven's list also has
 * libraries that only the build uses, and lacks the bundled server.
 *
 * <pre>
 * BillOfMaterials.java TARGET PAYARA_MICRO PAYARA_VERSION
 * </pre>
 */
final class BillOfMaterials {
  private static final ObjectMapper JSON = new ObjectMapper();

  private BillOfMaterials() {}

  public static void main(String[] args) throws IOException, NoSuchAlgorithmException {
    Path target = Path.of(args[0]);
    Path file = target.resolve("nova-kms.cdx.json");
    ObjectNode bill = (ObjectNode) JSON.readTree(file.toFile());
    String product = bill.at("/metadata/component/bom-ref").asString();
    ObjectNode server = server(Files.readAllBytes(Path.of(args[1])), args[2]);

    ArrayNode components = bill.withArrayProperty("components");
    components.removeIf(library -> !markParts((ObjectNode) library, target));
    components.add(server);

    Set<String> kept = new HashSet<>(Set.of(product));
    components.forEach(component -> kept.add(component.get("bom-ref").asString()));
    ArrayNode graph = bill.withArrayProperty("dependencies");
    graph.removeIf(node -> !kept.contains(node.get("ref").asString()));
    for (JsonNode node : graph) {
      ArrayNode edges = node.withArrayProperty("dependsOn");
      edges.removeIf(edge -> !kept.contains(edge.asString()));
      if (node.get("ref").asString().equals(product)) {
        edges.add(server.get("bom-ref"));
      }
    }
    // The default line end of the printer is the platform's.
    Files.writeString(file, bill.toPrettyString().replace("\r\n", "\n") + "\n");
  }

  /** Notes which parts of the release contain a library, and returns whether any does. */
  private static boolean markParts(ObjectNode library, Path target) {
    String purl = library.get("purl").asString();
    String classifier =
        purl.contains("classifier=") ? purl.replaceAll(".*classifier=([^&]*).*", "-$1") : "";
    String jar =
        library.get("name").asString()
            + "-"
            + library.get("version").asString()
            + classifier
            + ".jar";
    if (Files.exists(target.resolve("nova-kms/WEB-INF/lib").resolve(jar))) {
      addPart(library, "war");
    }
    if (Files.exists(target.resolve("lib").resolve(jar))) {
      addPart(library, "command");
    }
    return library.has("properties");
  }

  private static void addPart(ObjectNode component, String part) {
    component
        .withArrayProperty("properties")
        .addObject()
        .put("name", "nova-kms:part")
        .put("value", part);
  }

  /** Describes Payara Micro, each jar in it, and the Maven artifacts that each jar declares. */
  private static ObjectNode server(byte[] micro, String version)
      throws IOException, NoSuchAlgorithmException {
    ObjectNode server = artifact("fish.payara.extras", "payara-micro", version);
    server.put("type", "application").set("bom-ref", server.get("purl"));
    addHash(server, micro);
    addPart(server, "server");
    for (Map.Entry<String, byte[]> jar : entries(micro, ".jar").entrySet()) {
      ObjectNode file = server.withArrayProperty("components").addObject();
      addHash(file.put("type", "file").put("name", jar.getKey()), jar.getValue());
      Set<String> seen = new TreeSet<>();
      for (byte[] declaration : entries(jar.getValue(), "/pom.properties").values()) {
        Properties pom = new Properties();
        pom.load(new ByteArrayInputStream(declaration));
        ObjectNode library =
            artifact(
                pom.getProperty("groupId"),
                pom.getProperty("artifactId"),
                pom.getProperty("version"));
        if (seen.add(library.get("purl").asString())) {
          file.withArrayProperty("components").add(library);
        }
      }
    }
    return server;
  }

  private static ObjectNode artifact(String group, String name, String version) {
    return JSON.createObjectNode()
        .put("type", "library")
        .put("group", group)
        .put("name", name)
        .put("version", version)
        .put("purl", "pkg:maven/" + group + "/" + name + "@" + version + "?type=jar");
  }

  private static void addHash(ObjectNode component, byte[] content)
      throws NoSuchAlgorithmException {
    String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    component.withArrayProperty("hashes").addObject().put("alg", "SHA-256").put("content", hash);
  }

  private static Map<String, byte[]> entries(byte[] archive, String suffix) throws IOException {
    Map<String, byte[]> entries = new TreeMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(archive))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().endsWith(suffix)) {
          entries.put(entry.getName(), in.readAllBytes());
        }
      }
    }
    return entries;
  }
}
