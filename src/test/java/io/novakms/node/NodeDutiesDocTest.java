package io.novakms.node;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NodeDutiesDocTest {
  @Test
  void architecturePageListsEveryDutyInOrderUnderItsCondition() throws Exception {
    // Listing the duties calls none of the node's parts.
    Constructor<?> constructor = NodeDuties.class.getDeclaredConstructors()[0];
    NodeDuties duties =
        (NodeDuties) constructor.newInstance(new Object[constructor.getParameterCount()]);
    Map<Duty.When, String> names =
        duties.list().all().stream()
            .collect(groupingBy(Duty::when, TreeMap::new, mapping(Duty::name, joining("; "))));

    List<String> rows =
        Files.readAllLines(Path.of("docs/design/architecture.md")).stream()
            .dropWhile(line -> !line.startsWith("| Condition |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .map(row -> row.split("\\|"))
            .map(cells -> cells[1].strip() + " " + cells[3].strip())
            .toList();

    assertThat(rows)
        .containsExactlyElementsOf(
            names.entrySet().stream()
                .map(row -> "`" + row.getKey() + "` " + row.getValue())
                .toList());
  }
}
