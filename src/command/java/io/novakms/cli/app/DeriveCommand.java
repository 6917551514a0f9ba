package io.novakms.cli.app;

import io.novakms.caller.ClusterCaller;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.cli.keys.GenerationOption;
import io.novakms.model.Hex;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms derive}. */
@Command(
    name = "derive",
    description = "Derive a key of an app and print it in hex, for development.",
    footer = {"  nova-kms derive database", "  nova-kms derive session --context v2 --length 64"})
public final class DeriveCommand extends AppCommand {
  @Parameters(paramLabel = "PATH", description = "The key's name.")
  private String path;

  @Option(names = "--context", paramLabel = "TEXT", description = "A second part of the name.")
  private String context = "";

  @Option(
      names = "--length",
      paramLabel = "BYTES",
      defaultValue = "32",
      description = "The key's length. Default: ${DEFAULT-VALUE}.")
  private int length;

  @Mixin private GenerationOption generationOption;

  @Override
  void run(ClusterCaller nodes) {
    GenerationOption.Choice generation = generationOption.choice();
    ObjectNode body = Output.object().put("path", path).put("context", context);
    generation.addTo(body.put("length", length));
    JsonNode derived = generation.checked(nodes.post("/kms/derive", body));
    String hex = Hex.encode(Json.bytes(derived, "key"));
    output().result(shown(derived), hex);
  }
}
