package io.novakms.cli.keys;

import io.novakms.cli.CommandException;
import io.novakms.cli.CommandPart;
import io.novakms.config.TypedText;
import io.novakms.crypto.MasterSecret;
import io.novakms.tool.ToolException;
import java.util.Optional;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The option {@code --generation} of the commands that use one of an app's keys. */
public final class GenerationOption extends CommandPart {
  private static final String VARIABLE = "NOVA_KMS_CLIENT_GENERATION";

  @Option(
      names = "--generation",
      paramLabel = "N",
      description =
          "The generation of the master secret from which the key is derived. Each rotation adds"
              + " one. Default: "
              + VARIABLE
              + ", or else 0, which an app that is newer than a rotation must name.")
  private Optional<Integer> generation = Optional.empty();

  /**
   * Returns the generation of the option, or else that of the environment.
   *
   * @throws ToolException if the variable is invalid
   */
  public Choice choice() {
    Optional<String> variable =
        shell().variable(VARIABLE).map(TypedText::unquoted).filter(text -> !text.isBlank());
    return new Choice(generation.or(() -> variable.map(GenerationOption::parse)));
  }

  private static int parse(String text) {
    if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) > MasterSecret.MAX_GENERATION) {
      throw new ToolException(
          VARIABLE + " must be an integer from 0 to " + MasterSecret.MAX_GENERATION);
    }
    return Integer.parseInt(text);
  }

  /**
   * The generation of a command's key.
   *
   * @param named empty if the user named none
   */
  public record Choice(Optional<Integer> named) {
    int value() {
      return named.orElse(0);
    }

    /** Adds the generation to {@code request}, or says that there is none, and returns it. */
    public ObjectNode addTo(ObjectNode request) {
      return named.isEmpty()
          ? request.put("default_generation", true)
          : request.put("generation", value());
    }

    /**
     * Returns {@code response} after checking that it is for this generation. Native nodes always
     * use generation 0.
     *
     * @throws CommandException if it is for another generation
     */
    public JsonNode checked(JsonNode response) {
      if (response.path("generation").asLong(0) != value()) {
        throw CommandException.refused(
            "A node ignored --generation, as a native node does, and used another key. Use other nodes");
      }
      return response;
    }
  }
}
