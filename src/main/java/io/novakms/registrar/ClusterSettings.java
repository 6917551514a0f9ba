package io.novakms.registrar;

import io.novakms.config.TypedAddress;
import io.novakms.config.TypedText;
import io.novakms.config.TypedUrl;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.Arguments;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Which chain, contracts and app a cluster has: the four settings that each of its nodes needs,
 * too, under the names that they have there. They come from the file of {@code --settings}, else
 * from the environment.
 */
final class ClusterSettings {
  private static final String RPC = "NODE_URL";
  private static final String APP_REGISTRY = "NOVA_APP_REGISTRY_ADDRESS";
  private static final String KMS_REGISTRY = "KMS_REGISTRY_ADDRESS";
  private static final String APP = "KMS_APP_ID";

  private final Map<String, String> values;
  private final String source;

  private ClusterSettings(Map<String, String> values, String source) {
    this.values = values;
    this.source = source;
  }

  /**
   * The settings that {@code arguments} name.
   *
   * @throws ToolException where the file can't be read
   */
  static ClusterSettings of(Arguments arguments, Map<String, String> environment) {
    Map<String, String> values = new HashMap<>(environment);
    Optional<Path> file = arguments.path("--settings");
    file.ifPresent(path -> values.putAll(read(path)));
    arguments.value("--rpc").ifPresent(rpc -> values.put(RPC, arguments.url("--rpc").toString()));
    return new ClusterSettings(
        values,
        file.map(path -> "it is not in " + path)
            .orElse("name the file that deploy wrote by --settings FILE"));
  }

  /** What a file says for a cluster that was just put on the chain. */
  static String text(URI rpc, Wallet appRegistry, Wallet kmsRegistry, AppId app) {
    return String.join(
        "\n",
        RPC + "=" + rpc,
        APP_REGISTRY + "=" + appRegistry,
        KMS_REGISTRY + "=" + kmsRegistry,
        APP + "=" + app,
        "");
  }

  /** The provider of the chain. */
  URI rpc() {
    // A node may have several.
    return get(RPC, text -> TypedUrl.parse(text.split(",")[0]));
  }

  Wallet appRegistry() {
    return get(APP_REGISTRY, TypedAddress::parse);
  }

  Wallet kmsRegistry() {
    return get(KMS_REGISTRY, TypedAddress::parse);
  }

  /** The KMS's own app. */
  AppId app() {
    return get(APP, AppId::parse);
  }

  /**
   * The address that {@code text} on the command line is.
   *
   * @throws ToolException where it is none
   */
  static Wallet typed(String text) {
    try {
      return TypedAddress.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ToolException(text + " is no address: " + e.getMessage());
    }
  }

  private <T> T get(String name, Function<String, T> parser) {
    String text = values.get(name);
    if (text == null || text.isBlank()) {
      throw new ToolException(name + " is needed: " + source);
    }
    try {
      return parser.apply(TypedText.unquoted(text));
    } catch (IllegalArgumentException e) {
      // Without its value: a provider's URL often holds a key.
      throw new ToolException(name + " is not what it has to be: " + e.getMessage());
    }
  }

  private static Map<String, String> read(Path path) {
    Map<String, String> values = new HashMap<>();
    try {
      for (String line : TypedText.of(Files.readAllBytes(path)).lines().toList()) {
        String setting = line.strip().replaceFirst("^export ", "");
        int equals = setting.indexOf('=');
        if (equals > 0 && !setting.startsWith("#")) {
          values.put(
              setting.substring(0, equals).strip(),
              TypedText.unquoted(setting.substring(equals + 1)));
        }
      }
      return values;
    } catch (NoSuchFileException e) {
      throw new ToolException(path + " is not there: deploy makes it");
    } catch (IOException e) {
      throw new ToolException(path + " can't be read");
    }
  }
}
