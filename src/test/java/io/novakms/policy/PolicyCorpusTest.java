package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The corpus that the clients' tests read holds the node's verdicts. After a change of {@link
 * PolicyCorpus}, {@code -Dkms.corpus.record=true} writes it again.
 */
class PolicyCorpusTest {
  private static final Path VECTORS = Path.of("src/test/resources/vectors");

  @Test
  void fileHasTheNodesVerdictOnEveryPolicy() throws IOException {
    assertRecorded(VECTORS.resolve("policy-corpus.jsonl"), PolicyCorpus.generate());
  }

  @Test
  void fileHasTheNodesVerdictOnEveryBoundedPolicy() throws IOException {
    assertRecorded(VECTORS.resolve("policy-corpus-bounded.jsonl"), PolicyCorpus.generateBounded());
  }

  private static void assertRecorded(Path file, List<String> texts) throws IOException {
    List<String> lines = texts.stream().map(text -> verdict(text) + "").toList();
    if (Boolean.getBoolean("kms.corpus.record")) {
      Files.write(file, lines);
    }

    assertThat(Files.readAllLines(file)).zipSatisfy(lines, (a, b) -> assertThat(a).isEqualTo(b));
  }

  private static JsonNode verdict(String text) {
    ObjectNode line = PolicyValues.object().put("policy_json", text);
    Policy policy;
    try {
      policy = Policy.parse(StrictJson.value(text));
    } catch (KmsException e) {
      assertThat(e.kind()).isEqualTo(KmsException.Kind.BAD_REQUEST);
      return line.put("valid", false);
    }
    line.put("valid", true).put("policy_hash", policy.hash().toString());
    ArrayNode extensions = line.putArray("extensions");
    List<Constraint> constraints =
        policy.rules().stream()
            .flatMap(PolicyCorpusTest::constraints)
            .flatMap(PolicyCorpusTest::withNested)
            .toList();
    if (constraints.stream().anyMatch(PolicyCorpusTest::isNested)) {
      extensions.add("nested_policies");
    }
    if (!policy.budgets().isEmpty()) {
      extensions.add("budgets");
    }
    policy.attested().ifPresent(images -> extensions.add("attested_callers"));
    if (constraints.stream().anyMatch(PolicyCorpusTest::isBounded)
        || policy.rules().stream().anyMatch(PolicyCorpusTest::hasAny)) {
      extensions.add("bounded_policies");
    }
    return line;
  }

  private static boolean isNested(Constraint constraint) {
    return constraint instanceof Constraint.Range range
        ? range.min().isPresent() || !range.charge().isEmpty()
        : constraint.needsDecoding() && !isBounded(constraint);
  }

  private static boolean isBounded(Constraint constraint) {
    return constraint instanceof Constraint.Range range
        ? range.maxSecondsAhead().isPresent() || range.minRatio().isPresent()
        : constraint instanceof Constraint.Halves;
  }

  private static boolean hasAny(Rule rule) {
    return rule instanceof TransactionRule tx && (tx.isAnyChain() || tx.isAnyContract());
  }

  private static Stream<Constraint> withNested(Constraint constraint) {
    return Stream.concat(
        Stream.of(constraint),
        constraint.children().stream().flatMap(PolicyCorpusTest::withNested));
  }

  private static Stream<Constraint> constraints(Rule rule) {
    if (rule instanceof TransactionRule transaction) {
      return transaction.call().stream().flatMap(call -> call.arguments().stream());
    }
    return rule instanceof TypedDataRule typed ? typed.fields().children().stream() : Stream.of();
  }
}
