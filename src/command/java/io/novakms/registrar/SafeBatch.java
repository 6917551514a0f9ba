package io.novakms.registrar;

import io.novakms.config.TypedAddress;
import io.novakms.crypto.Keccak;
import io.novakms.model.Hex;
import io.novakms.tool.Terminal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The file that Safe's Transaction Builder imports. The format is that of {@code apps/tx-builder}
 * in {@code safe-global/safe-react-apps}.
 */
final class SafeBatch {
  private SafeBatch() {}

  /** Returns the file's content for {@code changes}, none of which may create a contract. */
  static ObjectNode of(BigInteger chainId, List<Change> changes, Instant now) {
    ObjectNode batch =
        JsonNodeFactory.instance
            .objectNode()
            .put("version", "1.0")
            .put("chainId", chainId.toString())
            .put("createdAt", now.toEpochMilli());
    String description = changes.stream().map(Change::what).collect(Collectors.joining("; "));
    ObjectNode meta =
        batch.putObject("meta").putNull("name").put("description", Terminal.shown(description));
    for (Change change : changes) {
      batch
          .withArray("transactions")
          .addObject()
          .put("to", TypedAddress.checksummed(change.to().orElseThrow()))
          .put("value", change.wei().toString())
          .put("data", change.data());
    }
    // The Builder warns of a modified file unless it has this checksum, which omits the name.
    byte[] checksum = Keccak.hash(canonical(batch).getBytes(StandardCharsets.UTF_8));
    meta.put("name", "Nova KMS").put("checksum", Hex.encodePrefixed(checksum));
    return batch;
  }

  /** Spells an object as the array of its sorted names, followed by each value and a comma. */
  private static String canonical(JsonNode json) {
    if (json.isArray()) {
      return json.valueStream()
          .map(SafeBatch::canonical)
          .collect(Collectors.joining(",", "[", "]"));
    }
    if (!json.isObject()) {
      return json.toString();
    }
    ArrayNode names = JsonNodeFactory.instance.arrayNode();
    json.propertyStream().map(Map.Entry::getKey).sorted().forEach(names::add);
    return names
        .valueStream()
        .map(name -> canonical(json.get(name.asString(""))) + ",")
        .collect(Collectors.joining("", "{" + names, "}"));
  }
}
