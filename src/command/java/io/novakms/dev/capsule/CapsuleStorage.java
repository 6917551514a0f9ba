package io.novakms.dev.capsule;

import static io.novakms.dev.capsule.CapsuleJson.number;
import static io.novakms.dev.capsule.CapsuleJson.object;
import static io.novakms.dev.capsule.CapsuleJson.text;
import static io.novakms.dev.capsule.CapsuleJson.utf8;

import io.novakms.dev.capsule.CapsuleServer.Response;
import io.novakms.disk.DurableFiles;
import io.novakms.model.Hex;
import io.novakms.model.Parsing;
import io.novakms.model.Require;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.web3j.crypto.Hash;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code /v1/s3} routes, as the runtime's {@code S3Proxy} answers them, on a local directory.
 * Each object is one JSON file that is named by the hash of its key, so any key works on any file
 * system.
 */
final class CapsuleStorage {
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final String CONTENT_TYPE = "content_type";
  private static final String TOKEN = "continuation_token";

  /** The limits of Amazon S3. */
  private static final int MAX_PAGE = 1_000;

  private static final int MAX_KEY_BYTES = 1_024;

  /** S3 lists keys in the order of their UTF-8 bytes. */
  private final NavigableSet<String> keys =
      new TreeSet<>(Comparator.comparing(CapsuleJson::utf8, Arrays::compareUnsigned));

  private Path directory;

  /** One of the four operations. */
  private interface Operation {
    Response apply(JsonNode request) throws IOException;
  }

  /** Adds the routes to {@code server}. They answer 400 until {@link #open} is called. */
  void addTo(CapsuleServer server) {
    Map.<String, Operation>of(
            "get", this::get, "put", this::put, "delete", this::delete, "list", this::list)
        .forEach((name, op) -> server.serve("POST", "/v1/s3/" + name, body -> respond(op, body)));
  }

  /** Serves the objects in {@code place}, which is created if needed. */
  synchronized void open(Path place) throws IOException {
    directory = Files.createDirectories(place);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.json")) {
      for (Path file : files) {
        try {
          keys.add(text(CapsuleServer.parse(Files.readAllBytes(file)), "key"));
        } catch (IllegalArgumentException e) {
          throw new IOException(file + " is damaged. Delete it", e);
        }
      }
    }
  }

  private synchronized Response respond(Operation operation, byte[] body) {
    Require.that(directory != null, "S3 storage not configured");
    try {
      return operation.apply(CapsuleServer.parse(body));
    } catch (IOException e) {
      throw new IllegalArgumentException("S3 error: " + e, e);
    }
  }

  private Response get(JsonNode request) throws IOException {
    String key = key(request);
    if (!keys.contains(key)) {
      return Response.text(NOT_FOUND, "no such object");
    }
    ObjectNode saved = (ObjectNode) CapsuleServer.parse(Files.readAllBytes(file(key)));
    return Response.json(OK, saved.without("key"));
  }

  private Response put(JsonNode request) throws IOException {
    String key = key(request);
    ObjectNode saved = object().put("key", key).put("value", base64(text(request, "value")));
    if (request.hasNonNull(CONTENT_TYPE)) {
      saved.put(CONTENT_TYPE, text(request, CONTENT_TYPE));
    }
    DurableFiles.replaceOnAnyVolume(file(key), utf8(saved.toString()));
    keys.add(key);
    return Response.json(OK, object().put("success", true));
  }

  private Response delete(JsonNode request) throws IOException {
    String key = key(request);
    Files.deleteIfExists(file(key));
    keys.remove(key);
    return Response.json(OK, object().put("success", true));
  }

  private Response list(JsonNode request) {
    String prefix = request.hasNonNull("prefix") ? relative(text(request, "prefix")) : "";
    long size =
        request.hasNonNull("max_keys")
            ? Math.min(number(request, "max_keys", 0), MAX_PAGE)
            : MAX_PAGE;
    NavigableSet<String> rest =
        request.hasNonNull(TOKEN) ? keys.tailSet(lastKeyIn(text(request, TOKEN)), false) : keys;
    List<String> found =
        rest.stream().filter(key -> key.startsWith(prefix)).limit(size + 1).toList();
    boolean isTruncated = size > 0 && found.size() > size;
    ObjectNode response = object();
    ArrayNode page = response.putArray("keys");
    found.stream().limit(size).forEach(page::add);
    response.put(TOKEN, isTruncated ? Hex.encode(utf8(found.get(page.size() - 1))) : null);
    return Response.json(OK, response.put("is_truncated", isTruncated));
  }

  private static String lastKeyIn(String token) {
    return new String(Hex.decode(token), StandardCharsets.UTF_8);
  }

  private static String key(JsonNode request) {
    String key = relative(text(request, "key"));
    Require.that(
        utf8(key).length <= MAX_KEY_BYTES,
        "S3 error: a key has at most " + MAX_KEY_BYTES + " bytes");
    return key;
  }

  private static String relative(String key) {
    boolean escapes = key.contains("..") || key.startsWith("/");
    Require.that(!escapes, "Invalid key: path traversal or absolute path not allowed");
    return key;
  }

  /** Unlike Java's decoder, the runtime's requires the padding. */
  private static String base64(String value) {
    return Parsing.attempt(() -> Base64.getDecoder().decode(value))
        .map(Base64.getEncoder()::encodeToString)
        .filter(value::equals)
        .orElseThrow(() -> new IllegalArgumentException("Invalid base64 value"));
  }

  private Path file(String key) {
    return directory.resolve(Hex.encode(Hash.sha256(utf8(key))) + ".json");
  }
}
