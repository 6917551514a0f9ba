package io.novakms.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Sha256;
import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Varies each field of valid JSON documents, and compares the outcomes with those of release 2.0.0.
 * {@code released/README.md} describes the files.
 */
public final class Corpus {
  private static final Path DIRECTORY = Path.of("src", "test", "resources", "released", "corpus");
  private static final String PROPERTIES = "properties";
  private static final String DOCUMENT = "document";
  private static final String HOLE = "the varied value";

  private Corpus() {}

  /** Gives a document to the product. */
  @FunctionalInterface
  public interface Reader {
    /** Returns the product's result, or an {@link Outcome}. An exception is an outcome too. */
    Object read(String text) throws IOException;
  }

  /** Checks the documents in {@code part}.jsonl, each with the reader that its line selects. */
  public static void check(String part, Function<JsonNode, Reader> readers) throws IOException {
    Map<String, List<String>> recorded = record(DIRECTORY.resolve(part + ".txt"));
    List<String> corrections = Files.readAllLines(DIRECTORY.resolve("corrections.txt"));
    List<String> present = new ArrayList<>();
    List<String> differences = new ArrayList<>();
    for (String line : Files.readAllLines(DIRECTORY.resolve(part + ".jsonl"))) {
      JsonNode sample = StrictJson.value(line);
      String name = sample.path("name").asString();
      Reader reader = readers.apply(sample);
      Outcome valid = Outcome.of(reader, sample.get(DOCUMENT).toString());
      Map<String, Map<String, Outcome>> fields = new LinkedHashMap<>();
      fields.put("valid", Map.of("document", valid));
      variants(sample.get(DOCUMENT))
          .forEach((field, texts) -> fields.put(field, outcomes(reader, texts)));
      Set<String> known =
          new LinkedHashSet<>(recorded.getOrDefault(name + " " + PROPERTIES, properties(fields)));
      present.add(name + " " + PROPERTIES + ": " + String.join(" ", known));
      fields.forEach(
          (field, outcomes) -> {
            String key = name + " " + field;
            List<String> tokens = new ArrayList<>();
            outcomes.forEach(
                (variant, outcome) -> {
                  String now = outcome == valid ? valid.token(known) : outcome.token(valid, known);
                  String then =
                      recorded.containsKey(key) ? recorded.get(key).get(tokens.size()) : "";
                  String correction = key + " " + variant + ": " + now;
                  if (!now.equals(then) && !corrections.contains(correction)) {
                    differences.add(correction + "\n    was " + then + "; now " + outcome);
                  }
                  tokens.add(now);
                });
            present.add(key + ": " + abbreviated(tokens));
          });
    }
    Files.write(Path.of("target", "corpus-" + part + ".txt"), present);
    assertThat(String.join("\n", differences)).as("outcomes that differ from 2.0.0").isEmpty();
  }

  /** Returns the varied texts by field and then by variant. A request without a body has none. */
  private static Map<String, Map<String, String>> variants(JsonNode document) {
    if (document.isNull()) {
      return Map.of();
    }
    String text = document.toString();
    Map<String, String> whole = replacements(document);
    whole.put("empty", "");
    whole.put("cut", text.substring(0, text.length() - 1));
    whole.put("trailing-text", text + " x");
    whole.put("trailing-json", text + " {}");
    whole.put("duplicate-key", text.replaceFirst("\\{(\"[^\"]*\":)", "{$1null,$1"));
    Map<String, Map<String, String>> all = new LinkedHashMap<>(Map.of("whole", whole));
    for (JsonPointer field : pointers(document, JsonPointer.empty()).toList()) {
      Map<String, String> texts = new LinkedHashMap<>();
      texts.put("missing", with(document, field, Optional.empty()));
      replacements(document.at(field))
          .forEach((name, value) -> texts.put(name, with(document, field, Optional.of(value))));
      all.put(field.toString(), texts);
    }
    return all;
  }

  /** The numbers derive from a valid one, so that a reader that truncates them accepts them. */
  private static Map<String, String> replacements(JsonNode valid) {
    BigInteger number = valid.isIntegralNumber() ? valid.bigIntegerValue() : BigInteger.ONE;
    Map<String, String> values = new LinkedHashMap<>();
    values.put("null", "null");
    values.put("object", "{}");
    values.put("empty-array", "[]");
    values.put("array", "[" + valid + "]");
    values.put("string", "\"x\"");
    values.put("true-string", "\"true\"");
    values.put("true", "true");
    values.put("numeric-string", "\"" + number + "\"");
    values.put("integer", number.toString());
    values.put("decimal", number + ".0");
    values.put("fraction", number + ".5");
    values.put("beyond-int", number.add(BigInteger.ONE.shiftLeft(Integer.SIZE)).toString());
    values.put("beyond-long", number.add(BigInteger.ONE.shiftLeft(Long.SIZE)).toString());
    return values;
  }

  private static Stream<JsonPointer> pointers(JsonNode node, JsonPointer at) {
    List<JsonPointer> children = new ArrayList<>();
    node.properties().forEach(property -> children.add(at.appendProperty(property.getKey())));
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      children.add(at.appendIndex(i));
    }
    return children.stream()
        .flatMap(child -> Stream.concat(Stream.of(child), pointers(node.at(child.last()), child)));
  }

  /** Inserts {@code value} as text, so that no library's idea of a number changes it. */
  private static String with(JsonNode document, JsonPointer field, Optional<String> value) {
    JsonNode copy = document.deepCopy();
    JsonNode parent = copy.at(field.head());
    if (parent instanceof ObjectNode object) {
      String name = field.last().getMatchingProperty();
      value.ifPresentOrElse(any -> object.put(name, HOLE), () -> object.remove(name));
    } else {
      int index = field.last().getMatchingIndex();
      ArrayNode array = (ArrayNode) parent;
      value.ifPresentOrElse(any -> array.set(index, HOLE), () -> array.remove(index));
    }
    return copy.toString().replace('"' + HOLE + '"', value.orElse(""));
  }

  private static Map<String, Outcome> outcomes(Reader reader, Map<String, String> texts) {
    Map<String, Outcome> outcomes = new LinkedHashMap<>();
    texts.forEach((variant, text) -> outcomes.put(variant, Outcome.of(reader, text)));
    return outcomes;
  }

  private static List<String> properties(Map<String, Map<String, Outcome>> fields) {
    return fields.values().stream()
        .flatMap(outcomes -> outcomes.values().stream())
        .flatMap(Outcome::properties)
        .toList();
  }

  /** Returns the first four hex digits of the SHA-256 hash of {@code text}. */
  static String digest(String text) {
    return Sha256.hexOf(text.getBytes(UTF_8)).substring(0, 4);
  }

  /** Writes {@code a a a} as {@code a*3}. */
  private static String abbreviated(List<String> tokens) {
    List<String> runs = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= tokens.size(); end++) {
      if (end == tokens.size() || !tokens.get(end).equals(tokens.get(start))) {
        runs.add(tokens.get(start) + (end - start > 1 ? "*" + (end - start) : ""));
        start = end;
      }
    }
    return String.join(" ", runs);
  }

  private static Map<String, List<String>> record(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .map(line -> line.split(":( |$)", 2))
        .collect(
            Collectors.toMap(
                line -> line[0],
                line -> Stream.of(line[1].split(" ")).flatMap(Corpus::expanded).toList()));
  }

  private static Stream<String> expanded(String run) {
    String[] parts = run.split("\\*");
    return Stream.generate(() -> parts[0]).limit(parts.length > 1 ? Long.parseLong(parts[1]) : 1);
  }
}
