package io.novakms.wiring;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.node.DrainSwitch;
import io.novakms.node.Duty;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NodeDutiesDocTest {
  @Test
  void architecturePageListsEveryDutyInOrderUnderItsCondition() throws Exception {
    NodeGraph node = TestNode.serving(TestSecrets.verified(7)).graph;
    NodeDuties duties =
        new NodeDuties(
            node.bean(SecretBean.class),
            node.bean(SyncBean.class),
            node.bean(GraceGraph.class),
            new DrainSwitch(() -> "", event -> {}),
            node::maintenance);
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
