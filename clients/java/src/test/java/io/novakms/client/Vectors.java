package io.novakms.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/** Reads the known answers that the node and all clients share. */
final class Vectors {
  private Vectors() {}

  static String text(String resource) {
    try (InputStream in = Vectors.class.getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the elements of an array in a file; an empty section name means the whole file. */
  static Stream<JsonNode> cases(String file, String section) {
    JsonNode all = Json.object("{\"all\":" + text("/vectors/" + file + ".json") + "}").get("all");
    JsonNode cases = section.isEmpty() ? all : all.required(section);
    return StreamSupport.stream(cases.spliterator(), false);
  }

  /** Returns a fake with the master secret and app id of a case. */
  static FakeKms fake(JsonNode known) {
    return new FakeKms(
        Hex.decode(known.path("master_secret").asString()), known.path("app_id").asLong());
  }
}
