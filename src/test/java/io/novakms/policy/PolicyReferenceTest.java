package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tables of the reference page list exactly the members and the limits that the code has. */
class PolicyReferenceTest {
  private static final String POLICY =
      "{'policy': 1, %s 'allow': [{'transaction': {'chain_id': 1, 'max_value': 0, 'max_fee': 1,"
          + " 'to': ['0x1111111111111111111111111111111111111111'], 'function': 'f(%s,uint8)',"
          + " 'arguments': [%s, {}]}}]}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Policy      | 'x': 1
          Callers     | 'callers': {'x': 1}
          Transaction | 'allow': [{'transaction': {'x': 1}}]
          Typed data  | 'allow': [{'typed_data': {'x': 1}}]
          Message     | 'allow': [{'message': {'x': 1}}]
          Constraints | 'allow': [{'transaction': {'chain_id': 1, 'to': 'any', 'max_value': 0, \
          'max_fee': 1, 'function': 'f(bool)', 'arguments': [{'x': 1}]}}]
          """)
  void tableHasEveryMemberThatTheParserAllows(String heading, String unknownMember)
      throws IOException {
    String refusal =
        catchThrowable(() -> parse("{'policy': 1, " + unknownMember + "}")).getMessage();

    assertThat(rows(heading).stream().flatMap(row -> Stream.of(row.get(0).split(", "))))
        .containsExactlyInAnyOrder(refusal.split("allowed: ")[1].split(", "));
  }

  @Test
  void everyExampleOfAConstraintIsValid() throws IOException {
    Map<String, String> types =
        Map.of("halves", "bytes32", "items", "(bool,uint8)", "each", "uint8[]", "call", "bytes");
    for (List<String> row : rows("Constraints")) {
      String member = row.get(0);
      String budgets =
          member.equals("charge") ? "'budgets': {'daily': {'max': 1, 'seconds': 60}}," : "";
      String policy =
          member.equals("fields")
              ? "{'policy': 1, 'allow': [{'typed_data': {'chain_id': 1, 'verifying_contract': '0x%s', 'type': 'A(B b)B(bool to)', 'fields': {'b': %s}}}]}"
                  .formatted("11".repeat(20), row.get(2))
              : POLICY.formatted(budgets, types.getOrDefault(member, "uint256"), row.get(2));

      assertThatCode(() -> parse(policy)).as(member).doesNotThrowAnyException();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Bytes of the normal form, policy.Policy, MAX_BYTES",
    "Distinct rules, policy.Policy, MAX_RULES",
    "Depth of nested constraints, policy.ConstraintParser, MAX_DEPTH",
    "Depth of nested tuples, policy.SignatureParser, MAX_DEPTH",
    "Budgets of a policy, policy.Budget, MAX_BUDGETS",
    "Shortest window, policy.Budget, MIN_SECONDS",
    "Longest window, policy.PolicyValues, MAX_SECONDS",
    "Identities, budget.Ledger, MAX_IDENTITIES",
    "Ledgers of an app, budget.Ledgers, MAX_PER_APP"
  })
  void limitIsThatOfTheCode(String limit, String type, String constant) throws Exception {
    Field field = Class.forName("io.novakms." + type).getDeclaredField(constant);
    field.setAccessible(true);

    assertThat(rows("Limits").stream().filter(row -> row.get(0).startsWith(limit)))
        .map(row -> row.get(1).replace(",", ""))
        .containsExactly(field.get(null).toString());
  }

  private static Policy parse(String text) {
    return Policy.parse(StrictJson.value(text.replace('\'', '"')));
  }

  /** Returns the cells of the table under {@code heading}, without its header and backticks. */
  private static List<List<String>> rows(String heading) throws IOException {
    return Files.readAllLines(Path.of("docs/reference/policy.md")).stream()
        .dropWhile(line -> !line.matches("##+ " + heading))
        .dropWhile(line -> !line.startsWith("|"))
        .takeWhile(line -> line.startsWith("|"))
        .skip(2)
        .map(line -> List.of(line.replace("`", "").substring(2).split(" \\| ?")))
        .toList();
  }
}
