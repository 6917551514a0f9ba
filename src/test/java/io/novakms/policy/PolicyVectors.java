package io.novakms.policy;

import io.novakms.model.AppVersion;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Named;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The known answers for policies and proofs. The clients' tests read the same files. */
public final class PolicyVectors {
  /** The known answers of the specification. */
  public static final JsonNode SPECIFIED = load("/vectors/extensions.json");

  /** The specification's known answers for nested constraints, budgets and attested callers. */
  public static final JsonNode AGENTS = load("/vectors/agents.json");

  /** Known answers for the members of the extension {@code bounded_policies}. */
  public static final JsonNode BOUNDED = load("/vectors/bounded.json");

  /** Further valid policies, refused policies and evaluations. */
  public static final JsonNode CASES = load("/vectors/policies.json");

  /** Normal forms, hashes and keys of a release, which must never change. */
  public static final JsonNode RELEASED = load("/released/policies/keys.json");

  private PolicyVectors() {}

  /** Returns the cases of a section, named for the test report. */
  public static Stream<Named<JsonNode>> cases(JsonNode file, String section) {
    return StreamSupport.stream(file.required(section).spliterator(), false)
        .map(one -> Named.of(one.path("name").asString(section), one));
  }

  /** Returns the calling version of an evaluation case. */
  public static AppVersion caller(JsonNode evaluation) {
    JsonNode caller = evaluation.get("caller");
    return new AppVersion(
        caller.get("version_id").bigIntegerValue(),
        caller.get("measurement").stringValue(),
        caller.get("enrolled_at").bigIntegerValue());
  }

  private static JsonNode load(String resource) {
    return new ObjectMapper().readTree(PolicyVectors.class.getResourceAsStream(resource));
  }
}
