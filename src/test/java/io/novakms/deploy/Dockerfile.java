package io.novakms.deploy;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A Dockerfile as a parser reads it.
 *
 * @param parsed what the parser printed
 */
record Dockerfile(JsonNode parsed) {
  /**
   * Reads one.
   *
   * @param name of the file below {@code server-config}
   */
  static Dockerfile read(String name) throws IOException, InterruptedException {
    String printed =
        Tool.output(
            "node",
            "src/test/node/dockerfile.mjs",
            System.getProperty("kms.npm", "target/npm"),
            ServerConfig.ROOT.resolve(name).toString());
    return new Dockerfile(new ObjectMapper().readTree(printed));
  }

  /** What the linter has against it. */
  JsonNode reported() {
    return parsed.get("said");
  }

  /** The arguments of each instruction of a kind, in their order. */
  List<String> all(String keyword) {
    return StreamSupport.stream(parsed.get("instructions").spliterator(), false)
        .filter(one -> one.get("keyword").asString().equals(keyword))
        .map(one -> one.get("arguments").asString())
        .toList();
  }

  /** The sources and targets of all that is copied. */
  Stream<String> copied() {
    return all("COPY").stream().flatMap(line -> Stream.of(line.split(" ")));
  }
}
