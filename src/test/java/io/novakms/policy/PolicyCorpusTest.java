package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The corpus that the clients' tests read holds the node's verdicts. After a change of {@link
 * PolicyCorpus}, {@code -Dkms.corpus.record=true} writes it again.
 */
class PolicyCorpusTest {
  private static final Path FILE = Path.of("src/test/resources/vectors/policy-corpus.jsonl");

  @Test
  void fileHasTheNodesVerdictOnEveryPolicy() throws IOException {
    List<String> lines = PolicyCorpus.generate().stream().map(text -> verdict(text) + "").toList();
    if (Boolean.getBoolean("kms.corpus.record")) {
      Files.write(FILE, lines);
    }

    assertThat(Files.readAllLines(FILE)).zipSatisfy(lines, (a, b) -> assertThat(a).isEqualTo(b));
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
    if (policy.rules().stream()
        .flatMap(PolicyCorpusTest::constraints)
        .anyMatch(Constraint::needsDecoding)) {
      extensions.add("nested_policies");
    }
    if (!policy.budgets().isEmpty()) {
      extensions.add("budgets");
    }
    policy.attested().ifPresent(images -> extensions.add("attested_callers"));
    return line;
  }

  private static Stream<Constraint> constraints(Rule rule) {
    if (rule instanceof TransactionRule transaction) {
      return transaction.call().stream().flatMap(call -> call.arguments().stream());
    }
    return rule instanceof TypedDataRule typed ? typed.fields().children().stream() : Stream.of();
  }
}
