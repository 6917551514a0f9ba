package io.novakms.tool;

import static io.novakms.tool.Checks.parsed;
import static io.novakms.tool.Checks.require;

import io.novakms.config.TypedAddress;
import io.novakms.config.TypedPath;
import io.novakms.config.TypedText;
import io.novakms.config.TypedUrl;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The chain, contracts and app of a cluster, under the names that these settings have on a node.
 * They come from a settings file, else from the environment, except for the {@link Safeguards}.
 */
public final class ClusterSettings {
  private static final String RPC = "NODE_URL";
  private static final String APP_REGISTRY = "NOVA_APP_REGISTRY_ADDRESS";
  private static final String KMS_REGISTRY = "KMS_REGISTRY_ADDRESS";
  private static final String APP = "KMS_APP_ID";
  private static final String CA_FILE = "KMS_CA_FILE";

  private final Map<String, String> values;
  private final Safeguards safeguards;
  private final Path directory;
  private final String source;

  private ClusterSettings(
      Map<String, String> values, Safeguards safeguards, Path directory, String source) {
    this.safeguards = safeguards;
    this.values = values;
    this.directory = directory;
    this.source = source;
  }

  /**
   * Returns the settings in {@code file}, with {@code environment} for those that it lacks.
   *
   * @param rpc a provider to use instead of the one in the settings
   * @throws ToolException if the file can't be read
   */
  public static ClusterSettings of(
      Optional<Path> file, Optional<URI> rpc, Map<String, String> environment) {
    Map<String, String> saved = file.map(SettingsFile::read).orElse(Map.of());
    Map<String, String> values = new HashMap<>(environment);
    values.putAll(saved);
    rpc.ifPresent(url -> values.put(RPC, url.toString()));
    return new ClusterSettings(
        values,
        new Safeguards(environment, file, saved),
        saved.containsKey(CA_FILE) ? file.orElseThrow().toAbsolutePath().getParent() : Path.of(""),
        file.map(path -> "it is not in " + path)
            .orElse("name the cluster's settings file with --settings FILE"));
  }

  /** Returns the content of a cluster's settings file; {@code app} is empty until it exists. */
  public static String text(
      List<URI> providers, Wallet appRegistry, Wallet kmsRegistry, Optional<AppId> app) {
    return SettingsFile.line(
            RPC, providers.stream().map(URI::toString).collect(Collectors.joining(",")))
        + SettingsFile.line(APP_REGISTRY, appRegistry)
        + SettingsFile.line(KMS_REGISTRY, kmsRegistry)
        + app.map(id -> SettingsFile.line(APP, id)).orElse("");
  }

  /** Writes the KMS's app to a settings file, in place of any other. */
  public static void addApp(Path file, AppId app) {
    SettingsFile.set(file, APP, app);
  }

  /** Returns the KMS's app, which the settings lack until {@code set-app} has run. */
  public Optional<AppId> appIfSet() {
    return values.getOrDefault(APP, "").isBlank() ? Optional.empty() : Optional.of(app());
  }

  /** Returns the four settings that every node of the cluster needs, with all providers. */
  public Map<String, String> ofNodes() {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put(RPC, get(RPC, text -> text));
    settings.put(APP_REGISTRY, appRegistry().address());
    settings.put(KMS_REGISTRY, kmsRegistry().address());
    settings.put(APP, app().toString());
    return settings;
  }

  /** Returns the chain's providers, of which there is at least one. */
  public List<URI> providers() {
    return get(RPC, TypedUrl::parseList);
  }

  /** Returns the first of the {@link #providers}, whether it works or not. */
  public URI rpc() {
    return providers().get(0);
  }

  /** Returns the address of {@code NovaAppRegistry}. */
  public Wallet appRegistry() {
    return get(APP_REGISTRY, TypedAddress::parse);
  }

  /** Returns the address of {@code KMSRegistry}. */
  public Wallet kmsRegistry() {
    return get(KMS_REGISTRY, TypedAddress::parse);
  }

  /** Returns the KMS's own app. */
  public AppId app() {
    return get(APP, AppId::parse);
  }

  /**
   * Returns the PEM file of additional certificate authorities. A relative path in a settings file
   * is relative to that file.
   */
  public Optional<Path> authorities() {
    return values.getOrDefault(CA_FILE, "").isBlank()
        ? Optional.empty()
        : Optional.of(directory.resolve(get(CA_FILE, TypedPath::parse)));
  }

  /** Returns the settings that a file can add to those of the environment, but not override. */
  public Safeguards safeguards() {
    return safeguards;
  }

  private <T> T get(String name, Function<String, T> parser) {
    String text = values.get(name);
    require(text != null && !text.isBlank(), name + " is needed: " + source);
    // The value is left out because a provider's URL often contains an API key.
    return parsed(name + " is invalid", () -> parser.apply(TypedText.unquoted(text)));
  }
}
