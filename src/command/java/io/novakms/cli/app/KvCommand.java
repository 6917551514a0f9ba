package io.novakms.cli.app;

import io.novakms.caller.Change;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.model.SecretName;
import io.novakms.tool.ToolException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms kv}. */
@Command(
    name = "kv",
    description = "Read and write an app's values with its keys, for development.",
    subcommands = {
      KvCommand.Get.class,
      KvCommand.Put.class,
      KvCommand.Delete.class,
      KvCommand.Listing.class
    },
    footer = {"  printf hello | nova-kms kv put greeting", "  nova-kms kv get greeting"})
public final class KvCommand {
  private static final String DATA = "/kms/data";

  /** Sends a write so that it takes effect at most once, however many nodes are tried. */
  private static ObjectNode write(ClusterCaller nodes, String method, ObjectNode body) {
    return AppCommand.shown(nodes.change(Change.ofApp(method, DATA, body).once()));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  @Command(
      name = "get",
      description = "Print a value exactly as it is stored. Exits with 4 if there is none.",
      footer = {"  nova-kms kv get greeting", "  nova-kms kv get greeting --json"})
  static final class Get extends AppCommand {
    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key;

    @Option(names = "--ciphertext", description = "Print the ciphertext of a secret with a policy.")
    private boolean acceptsCiphertext;

    @Mixin private ReadOptions read;

    @Override
    void run(ClusterCaller nodes) {
      JsonNode found = nodes.get(DATA + "?key=" + encoded(key) + read.query());
      byte[] value = Json.bytes(found, "value");
      if (key.startsWith(SecretName.KEY_PREFIX)
          && CiphertextHeader.isSecretWithPolicy(value)
          && !acceptsCiphertext) {
        throw new ToolException(
            key
                + " was set with a policy, so only its ciphertext is stored. Read its value with"
                + " 'nova-kms run --policy FILE', or add --ciphertext");
      }
      output().result(shown(found), () -> output().bytes(value));
    }
  }

  @Command(
      name = "put",
      description = "Store a value from standard input, a file or a prompt, byte for byte.",
      footer = {
        "  printf hello | nova-kms kv put greeting",
        "  nova-kms kv put config --file config.json --if-absent"
      })
  static final class Put extends AppCommand {
    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key;

    @Option(names = "--file", paramLabel = "FILE", description = "Read the value from this file.")
    private Path file;

    @Option(names = "--ttl-ms", paramLabel = "N", description = "Expire after N milliseconds.")
    private long ttlMs;

    @Mixin private EmptyInput empty;

    @Option(names = "--if-absent", description = "Write only if the key has no value.")
    private boolean ifAbsent;

    @Option(
        names = "--if-version",
        paramLabel = "VERSION",
        description = "Write only if the value has this version.")
    private Optional<String> ifVersion;

    @Override
    void run(ClusterCaller nodes) {
      byte[] value = input().secret(Optional.ofNullable(file), "Value: ", MAX_INPUT_BYTES);
      empty.check(value.length == 0);
      ObjectNode body = Output.object().put("key", key).put("ttl_ms", ttlMs).put("value", value);
      if (ifAbsent) {
        body.put("if_absent", true);
      }
      ifVersion.ifPresent(version -> body.put("if_version", version));
      output().result(write(nodes, "PUT", body));
    }
  }

  @Command(
      name = "delete",
      description = "Delete a value. Exits with 4 if there was none.",
      footer = {"  nova-kms kv delete greeting", "  nova-kms kv delete lock --if-version VERSION"})
  static final class Delete extends AppCommand {
    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key;

    @Option(
        names = "--if-version",
        paramLabel = "VERSION",
        description = "Delete only if the value has this version. Otherwise exit with 1.")
    private Optional<String> ifVersion;

    @Override
    void run(ClusterCaller nodes) {
      ObjectNode body = Output.object().put("key", key);
      ifVersion.ifPresent(version -> body.put("if_version", version));
      output().result(write(nodes, "DELETE", body));
    }
  }

  @Command(
      name = "list",
      description = "List the app's keys.",
      footer = "  nova-kms kv list --prefix users/")
  static final class Listing extends AppCommand {
    private static final int PAGE_SIZE = 1000;
    private static final String RESERVED = "nova-kms/";

    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "Only keys that start with this.")
    private String prefix = "";

    @Option(
        names = "--include-reserved",
        description =
            "Also list the keys under nova-kms/, which hold secrets, erasable keys and admins."
                + " Default: only if --prefix starts with nova-kms/.")
    private boolean includesReserved;

    @Mixin private ReadOptions read;

    @Override
    void run(ClusterCaller nodes) {
      ObjectNode result = Output.object();
      ArrayNode keys = result.putArray("keys");
      boolean isComplete = true;
      String after = "";
      do {
        String query = "?limit=" + PAGE_SIZE + "&prefix=" + encoded(prefix) + read.query();
        JsonNode page = nodes.get(DATA + query + "&after=" + encoded(after));
        if (read.consistent().orElse(false) && !page.path("fresh").asBoolean(false)) {
          throw CommandException.refused(
              "The node did not confirm the list. --consistent needs nodes of release 2.0.0 or later");
        }
        // A native node ignores the query and returns all keys.
        page.path("keys").valueStream().filter(this::matches).forEach(keys::add);
        isComplete &= page.path("complete").asBoolean(false);
        after = page.path("next").asString("");
      } while (!after.isEmpty());
      if (read.consistent().orElse(true)) {
        CommandException.requireCompleteList(isComplete);
      }
      result.put("complete", isComplete);
      output().result(result, Json.texts(keys));
    }

    private boolean matches(JsonNode key) {
      boolean isAsked = includesReserved || prefix.startsWith(RESERVED);
      return key.asString("").startsWith(prefix)
          && (isAsked || !key.asString("").startsWith(RESERVED));
    }
  }
}
