package io.novakms.cli.keys;

import io.novakms.cli.KeyUseText;
import io.novakms.cli.Output;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Prints a node's list of an app's keys as text. */
final class KeyTable {
  /** One long name must not widen every line. */
  private static final int MAX_NAME = 80;

  private KeyTable() {}

  static void print(JsonNode list, Output output) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of("KIND NAME ALGORITHM GENERATION STATE LAST_USE ADDRESS POLICY_HASH".split(" ")));
    list.path("keys").forEach(key -> rows.add(row(key)));
    list.path("grants")
        .forEach(grant -> rows.add(row(grant.asObject().deepCopy().put("kind", "grant"))));
    output.table(rows);
    output.line("");
    new LockReport(list).sentences().forEach(output::line);
    list.path("cut").forEachEntry((kind, hour) -> output.line(cut(kind, hour)));
    if (list.path("more_secrets").asBoolean(false)) {
      output.line("The list is cut: the app may have more secrets. 'secret list' names all.");
    }
    KeyUseText use = new KeyUseText(list);
    output.line(
        "A key that an app has fetched and keeps, or an idle wallet, shows no further use.");
    use.coverage().forEach(output::line);
    use.generationsBelow(Integer.MAX_VALUE).forEach(output::line);
  }

  private static List<String> row(JsonNode key) {
    String name = key.path("name").asString("");
    return List.of(
        key.path("kind").asString(""),
        name.codePointCount(0, name.length()) > MAX_NAME
            ? name.substring(0, name.offsetByCodePoints(0, MAX_NAME)) + "..."
            : name,
        key.path("algorithm").asString("-"),
        key.path("generation").asString("-"),
        key.path("state").asString("-"),
        KeyUseText.hour(key),
        key.path("address").asString("-"),
        key.path("policy_hash").asString("-"));
  }

  private static String cut(String kind, JsonNode hour) {
    String rows =
        switch (kind) {
          case "signing" -> "signing keys";
          case "public_key" -> "signing keys that have not signed";
          case "derived" -> "derived paths";
          case "secret" -> "secrets";
          case "grant" -> "grants";
          case "issued_grant" -> "grants that were not used";
          default -> kind;
        };
    return ("The list is cut: " + rows + " and their use may be missing,")
        + (" up to the hour from " + KeyUseText.time(hour) + ". The generations are exact.");
  }
}
