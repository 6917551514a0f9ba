package io.novakms.released;

import io.novakms.testing.OpenApiDocument;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map.Entry;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * What programs rely on that call a node, from {@code /openapi.json}: each route, what it takes,
 * what it needs, and what it answers. Names of schemas are left out, since nobody outside sees
 * them.
 */
final class RoutesSurface {
  private static final String DOCUMENT = "/io/novakms/http/openapi.json";

  /** What the console's page fetches is its own, and changes with it. */
  private static final String OF_THE_CONSOLE = "/console/";

  private static final String SEALED = "x-sealed-schema";
  private static final int FIRST_ERROR = 400;

  /** What a value has to be, beside its type. */
  private static final List<String> RULES =
      List.of("pattern", "minLength", "maxLength", "minimum", "maximum", "minItems", "maxItems");

  private final JsonNode document;
  private final Set<String> lines = new TreeSet<>();

  private RoutesSurface(JsonNode document) {
    this.document = document;
  }

  static Stream<String> lines() {
    try (InputStream in = RoutesSurface.class.getResourceAsStream(DOCUMENT)) {
      RoutesSurface routes =
          new RoutesSurface(OpenApiDocument.resolved(new ObjectMapper().readTree(in)));
      for (Entry<String, JsonNode> path : routes.document.path("paths").properties()) {
        if (path.getKey().startsWith(OF_THE_CONSOLE)) {
          continue;
        }
        for (Entry<String, JsonNode> method : path.getValue().properties()) {
          routes.route(
              method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue());
        }
      }
      return routes.lines.stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void route(String route, JsonNode operation) {
    lines.add(route);
    for (JsonNode parameter : operation.path("parameters")) {
      String name = parameter.path("in").asString() + " " + parameter.path("name").asString();
      // In words that change when a caller has to send more than before.
      if (parameter.path("required").asBoolean()) {
        lines.add(route + " needs " + name);
      }
      schema(route + " takes " + name, parameter.path("schema"), false);
    }
    contents(route + " takes body", operation.path("requestBody"), false);
    for (Entry<String, JsonNode> response : operation.path("responses").properties()) {
      String answer = route + " answers " + response.getKey();
      lines.add(answer);
      if (Integer.parseInt(response.getKey()) < FIRST_ERROR) {
        response
            .getValue()
            .path("headers")
            .propertyNames()
            .forEach(header -> lines.add(answer + " header " + header));
        contents(answer, response.getValue(), true);
      } else {
        codes(response.getValue()).forEach(code -> lines.add(answer + " code " + code));
      }
    }
  }

  /** The codes of an error; all errors have the same fields. */
  private static Set<String> codes(JsonNode response) {
    return response.findValues("enum").stream()
        .flatMap(JsonNode::valueStream)
        .map(JsonNode::asString)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void contents(String where, JsonNode message, boolean isAnswer) {
    for (Entry<String, JsonNode> content : message.path("content").properties()) {
      lines.add(where + " as " + content.getKey());
      schema(where, content.getValue().path("schema"), isAnswer);
      if (content.getValue().has(SEALED)) {
        schema(where + " sealed", content.getValue().path(SEALED), isAnswer);
      }
    }
  }

  /** What is at {@code path}. An answer that may be of one more type is no longer what it was. */
  private void schema(String path, JsonNode schema, boolean isAnswer) {
    Set<String> types = types(schema);
    if (isAnswer) {
      lines.add(path + " is " + String.join(" or ", types));
    } else {
      types.forEach(type -> lines.add(path + " may be " + type));
    }
    details(path, schema, isAnswer);
  }

  private void details(String path, JsonNode schema, boolean isAnswer) {
    alternatives(schema).forEach(one -> details(path, one, isAnswer));
    values(schema).forEach(value -> lines.add(path + " may be " + value));
    RULES.stream()
        .filter(schema::has)
        .forEach(rule -> lines.add(path + " " + rule + " " + schema.path(rule).asString()));
    Set<String> required = new TreeSet<>();
    schema.path("required").forEach(field -> required.add(field.asString()));
    if (!isAnswer && schema.has("properties")) {
      lines.add(path + " needs " + required);
    }
    for (Entry<String, JsonNode> field : schema.path("properties").properties()) {
      String name = path + "." + field.getKey();
      if (isAnswer && required.contains(field.getKey())) {
        lines.add(name + " is always there");
      }
      schema(name, field.getValue(), isAnswer);
    }
    for (String each : List.of("items", "additionalProperties")) {
      if (schema.path(each).isObject()) {
        schema(path + (each.equals("items") ? "[]" : ".*"), schema.path(each), isAnswer);
      }
    }
  }

  /** The schema that this one names, and those that it is made of. */
  private List<JsonNode> alternatives(JsonNode schema) {
    Stream<JsonNode> named =
        schema.has("$ref")
            ? Stream.of(document.at(schema.path("$ref").asString().substring(1)))
            : Stream.of();
    return Stream.concat(
            named,
            Stream.of("allOf", "anyOf", "oneOf").flatMap(word -> schema.path(word).valueStream()))
        .toList();
  }

  private Set<String> types(JsonNode schema) {
    return Stream.concat(
            all(schema.path("type")).map(JsonNode::asString),
            alternatives(schema).stream().flatMap(one -> types(one).stream()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<JsonNode> values(JsonNode schema) {
    return Stream.concat(all(schema.path("enum")), all(schema.path("const")));
  }

  /** What a list holds, or the one value that stands in place of a list. */
  private static Stream<JsonNode> all(JsonNode value) {
    return value.isMissingNode() || value.isArray() ? value.valueStream() : Stream.of(value);
  }
}
