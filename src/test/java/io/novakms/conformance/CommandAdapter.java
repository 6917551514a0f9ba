package io.novakms.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.cli.ExitCode;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import java.time.Duration;
import java.util.Base64;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The command {@code nova-kms kv} as a client, for {@code get} and for {@code put} with {@code
 * if_absent}. Its nodes and keys are those of {@code shell}, and it has its own time limits.
 */
record CommandAdapter(TestShell shell) implements Client {
  @Override
  public ObjectNode ask(ObjectNode request, Duration time) {
    String key = request.path("key").asString();
    String value = new String(Base64.getDecoder().decode(request.path("value").asString()), UTF_8);
    return switch (request.path("do").asString()) {
      case "connect" -> JsonNodeFactory.instance.objectNode();
      case "get" -> answer(shell.run("kv", "get", key, "--json"));
      case "put" ->
          answer(
              shell.piping(value).run("kv", "put", key, "--if-absent", "--allow-empty", "--json"));
      default -> throw new IllegalArgumentException("the command's adapter can't do " + request);
    };
  }

  private static ObjectNode answer(Result result) {
    if (result.status() == ExitCode.OK.number()) {
      return (ObjectNode) result.json();
    }
    return JsonNodeFactory.instance
        .objectNode()
        .put("error", error(result))
        .put("message", result.err());
  }

  private static String error(Result result) {
    if (result.status() == ExitCode.UNAVAILABLE.number()) {
      return result.err().contains("may have taken effect") ? "undecided" : "unavailable";
    }
    return result.status() == ExitCode.REFUSED.number() ? "refused" : "exit " + result.status();
  }

  @Override
  public void close() {
    // Each command closes its own connections.
  }
}
