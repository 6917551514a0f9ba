package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.novakms.crypto.StrictJson;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.model.Reason;
import io.novakms.node.Step;
import io.novakms.node.TickReport;
import io.novakms.peer.PeerException;
import io.novakms.secret.SecretStatus;
import io.novakms.testing.OpenApiDocument;
import io.novakms.testing.RawHttp.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.glassfish.jersey.server.model.Resource;
import org.glassfish.jersey.server.model.ResourceMethod;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code GET /openapi.json}: a document of its kind, of every route, and served as it should be.
 */
class OpenApiTest extends ServedNode {
  /** The OpenAPI Initiative's schema; it leaves open what a schema in a document has to be. */
  private static final Path OFFICIAL =
      Path.of(
          System.getProperty("kms.npm", "target/npm"),
          "node_modules/@apidevtools/openapi-schemas/schemas/v3.1/schema.json");

  /** That schema, and for schemas in the document that of JSON Schema 2020-12. */
  private static final String DIALECT =
      """
      {"$schema": "https://json-schema.org/draft/2020-12/schema",
       "$ref": "%s",
       "$defs": {"schema": {
         "$dynamicAnchor": "meta",
         "$ref": "https://json-schema.org/draft/2020-12/schema"}}}
      """;

  private final JsonNode document = StrictJson.object(http.send("GET", "/openapi.json").body());

  @Test
  void isAnOpenApiDocument() throws IOException {
    assertThat(openApiSchema().validate(document)).isEmpty();
    assertThat(document.path("openapi").stringValue(null)).startsWith("3.1.");
    assertThat(document.at("/info/version").stringValue(null)).isEqualTo(BuildVersion.VERSION);
  }

  @Test
  void brokenDocumentsAreNoOpenApiDocuments() throws IOException {
    ObjectNode noTitle = document.asObject().deepCopy();
    ((ObjectNode) noTitle.path("info")).remove("title");
    ObjectNode badSchema = document.asObject().deepCopy();
    ((ObjectNode) badSchema.at("/components/schemas/NonceResponse")).put("type", "text");
    ObjectNode badParameter = document.asObject().deepCopy();
    ((ObjectNode) badParameter.at("/paths/~1kms~1data/get/parameters/0")).remove("in");

    Schema schema = openApiSchema();
    assertThat(schema.validate(noTitle)).isNotEmpty();
    assertThat(schema.validate(badSchema)).isNotEmpty();
    assertThat(schema.validate(badParameter)).isNotEmpty();
  }

  @Test
  void describesTheRoutesThatJaxRsServesAndNoOthers() {
    Set<String> served =
        new NovaKmsApplication()
            .getClasses().stream()
                .map(Resource::from)
                .filter(resource -> resource != null)
                .flatMap(resource -> routes("", resource))
                .collect(Collectors.toCollection(TreeSet::new));

    assertThat(described()).isEqualTo(served).contains("GET /", "DELETE /kms/data");
  }

  @Test
  void overviewNamesTheSameRoutes() {
    JsonNode overview = get("/");
    Set<String> named = new TreeSet<>();
    for (JsonNode route : overview.path("endpoints")) {
      String path = route.path("path").stringValue(null).replaceAll("\\?.*|(?<=.)/$", "");
      named.add(
          route.path("method").stringValue(null) + " " + path.replace('<', '{').replace('>', '}'));
    }
    Set<String> described = described();
    // The console's own, and nothing to call.
    described.removeAll(Set.of("GET /console/state", "GET /console/{name}"));

    assertThat(named).isEqualTo(described);
  }

  @Test
  void everyRouteSaysWhatItDoesAndForWhom() {
    for (JsonNode path : document.path("paths")) {
      for (JsonNode operation : path) {
        assertThat(operation.path("summary").asString()).isNotBlank();
        assertThat(operation.path("tags").size()).isEqualTo(1);
        assertThat(operation.path("responses").has("200")).isTrue();
      }
    }
  }

  @Test
  void everyFieldOfEveryMessageIsDescribed() {
    for (var schema : document.at("/components/schemas").properties()) {
      assertThat(schema.getValue().path("description").asString()).as(schema.getKey()).isNotBlank();
      for (var field : schema.getValue().path("properties").properties()) {
        assertThat(field.getValue().path("description").asString())
            .as(schema.getKey() + "." + field.getKey())
            .isNotBlank();
      }
    }
  }

  @Test
  void everyReferenceLeadsToAComponentAndEveryComponentIsReferredTo() {
    Set<String> references = new TreeSet<>();
    document.findValuesAsString("$ref").forEach(references::add);

    assertThat(references).allSatisfy(reference -> assertThat(at(reference)).isNotEmpty());
    for (String kind : List.of("schemas", "responses", "headers", "parameters")) {
      document
          .at("/components/" + kind)
          .propertyNames()
          .forEach(name -> assertThat(references).contains("#/components/" + kind + "/" + name));
    }
  }

  @Test
  void stateThatTestsShowInABrowserIsOneThatANodeCouldGive() throws IOException {
    try (ScriptedConsole console = new ScriptedConsole()) {
      JsonNode schema = at("#/components/schemas/ConsoleResponse");
      ApiSchemas.strict(document).check(schema, console.state(), "the scripted state");
    }
  }

  @Test
  void limitsAreThoseOfTheCode() {
    assertThat(at("#/components/schemas/DeriveRequest/properties/length/maximum").intValue())
        .isEqualTo(1024);
    assertThat(at("#/components/schemas/DeriveRequest/properties/path/maxLength").intValue())
        .isEqualTo(4096);
    assertThat(at("#/components/schemas/DataWriteRequest/properties/key/maxLength").intValue())
        .isEqualTo(2048);
  }

  @Test
  void wordsAreThoseOfTheCode() {
    List<JsonNode> described = document.findValues("enum");

    assertThat(described)
        .contains(
            words(Reason.values(), Reason::code),
            words(Step.values(), Step::word),
            words(SecretStatus.Origin.values(), SecretStatus.Origin::word),
            words(TickReport.Outcome.values(), OpenApiTest::lowerCase),
            words(PeerException.Fault.values(), OpenApiTest::lowerCase));
  }

  @Test
  void namesEveryHeaderOfAProof() {
    List<String> names = document.at("/components/securitySchemes").findValuesAsString("name");

    assertThat(names)
        .containsExactlyInAnyOrder(
            "x-app-signature",
            "x-app-nonce",
            "x-app-timestamp",
            "x-kms-signature",
            "x-kms-nonce",
            "x-kms-timestamp",
            "x-wallet-signature",
            "x-wallet-nonce",
            "x-wallet-timestamp",
            "x-tee-wallet");
    assertThat(at("#/components/securitySchemes/operatorToken/scheme").stringValue())
        .isEqualTo("bearer");
  }

  @Test
  void whoHasItIsNotSentItAgain() {
    Answer first = http.send("GET", "/openapi.json");
    Answer again = http.send("GET", "/openapi.json", "If-None-Match: " + first.header("ETag"));

    assertThat(first.header("Cache-Control")).isEqualTo("no-cache");
    assertThat(again.status()).isEqualTo(304);
    assertThat(again.body()).isEmpty();
    assertThat(again.header("ETag")).isEqualTo(first.header("ETag"));
    assertThat(http.send("GET", "/openapi.json", "If-None-Match: \"other\"").body())
        .isEqualTo(first.body());
  }

  @Test
  void saysOfEveryRouteThatAClientHasItsShare() {
    serve(
        Map.of(
            "RATE_LIMIT_PER_MINUTE", "1",
            "NONCE_RATE_LIMIT_PER_MINUTE", "1",
            "PUBLIC_RATE_LIMIT_PER_MINUTE", "1"));
    node.heart.open();
    JsonNode paths = OpenApiDocument.resolved(document).path("paths");
    Set<String> refused = new TreeSet<>();
    for (String route : described()) {
      String method = route.substring(0, route.indexOf(' '));
      String path = route.substring(route.indexOf(' ') + 1);
      JsonNode answers = paths.path(path).path(method.toLowerCase()).path("responses");
      assertThat(answers.at("/429/headers").has("Retry-After")).as(route).isTrue();
      String target = path.replaceAll("[{]\\w+}", "x");
      http.send(method, target);
      if (http.send(method, target).status() == 429) {
        refused.add(route);
      }
    }

    assertThat(refused)
        .contains("GET /nonce", "POST /kms/derive", "GET /status")
        .doesNotContain("GET /health");
  }

  @Test
  void isTheSameWhetherOrNotTheNodeServes() {
    node.heart.open();

    assertThat(StrictJson.object(http.send("GET", "/openapi.json").body())).isEqualTo(document);
    assertRefused(http.send("POST", "/openapi.json"), 405, "method_not_allowed");
  }

  private static <E extends Enum<E>> JsonNode words(E[] constants, Function<E, String> word) {
    ArrayNode words = JsonNodeFactory.instance.arrayNode();
    Stream.of(constants).map(word).forEach(words::add);
    return words;
  }

  private static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private Set<String> described() {
    Set<String> described = new TreeSet<>();
    for (var path : document.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        described.add(method.getKey().toUpperCase() + " " + path.getKey());
      }
    }
    return described;
  }

  private static Stream<String> routes(String parent, Resource resource) {
    String path = (parent + "/" + resource.getPath()).replaceAll("/+", "/");
    String template = path.replaceAll("\\{(\\w+):[^}]*}", "{$1}");
    return Stream.concat(
        resource.getResourceMethods().stream()
            .map(ResourceMethod::getHttpMethod)
            .map(method -> method + " " + template),
        resource.getChildResources().stream().flatMap(child -> routes(path, child)));
  }

  private JsonNode at(String reference) {
    return document.at(reference.substring(1));
  }

  private static Schema openApiSchema() throws IOException {
    String official = Files.readString(OFFICIAL);
    String id = StrictJson.object(official).path("$id").stringValue(null);
    return SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_2020_12, registry -> registry.schemas(Map.of(id, official)))
        .getSchema(DIALECT.formatted(id));
  }
}
