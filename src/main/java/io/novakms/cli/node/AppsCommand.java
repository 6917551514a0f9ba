package io.novakms.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code nova-kms node apps}. */
@Command(
    name = "apps",
    description = "List what each app stores at this node, largest first, and its status.",
    footer = "  nova-kms node apps --dir node-1")
final class AppsCommand extends NodeSubcommand {
  @Override
  ExitCode run(NodeAccess node) {
    JsonNode usage = node.call(AdminOperation.APP_USAGE, Output.object());
    output().result(usage, () -> print(usage));
    return ExitCode.OK;
  }

  private void print(JsonNode usage) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("APP", "STATUS", "VALUES", "BYTES"));
    for (JsonNode app : usage.path("apps")) {
      rows.add(
          Stream.of("app_id", "status", "values", "bytes")
              .map(field -> app.path(field).asText())
              .toList());
    }
    output().table(rows);
    if (usage.path("omitted").asLong() > 0) {
      output().line(usage.path("omitted") + " smaller apps are not shown.");
    }
    output().line("Each app may store " + usage.path("quota_bytes") + " bytes.");
  }
}
