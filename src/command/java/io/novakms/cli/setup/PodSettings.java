package io.novakms.cli.setup;

import static io.novakms.tool.Checks.require;

import io.novakms.config.HttpProxy;
import io.novakms.config.KmsConfig;
import io.novakms.config.LoadedConfig;
import io.novakms.config.ProxyExceptions;
import io.novakms.config.TypedText;
import io.novakms.config.TypedUrl;
import io.novakms.dev.NodeSettings;
import io.novakms.tool.ToolException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checked settings of the nodes on Kubernetes, divided between a ConfigMap and a Secret. */
final class PodSettings {
  static final String OPERATORS = "KMS_OPERATORS";
  static final String BACKUP_OPERATORS = "KMS_BACKUP_OPERATORS";
  static final String DOMAIN = "NODE_DOMAIN";
  static final String KEYS_PASSWORD = "KMS_KEYSTORE_PASSWORD";

  private static final Set<String> MANAGED =
      Set.of(
          "IN_ENCLAVE",
          "KMS_KEYSTORE_FILE",
          KEYS_PASSWORD,
          "NODE_PRIVATE_KEY",
          "HTTPS_PORT",
          "KMS_DATA_DIR",
          "KMS_CA_FILE",
          "NODE_INSTANCE_URL");

  /** The URLs of providers and proxies often contain credentials. */
  private static final Pattern SECRET =
      Pattern.compile("(?i)NODE_URL|MASTER_SECRET_HEX|HTTPS?_PROXY|.*_(TOKEN|PASSWORD)");

  private final Map<String, String> defaults;
  private final Map<String, String> own = new LinkedHashMap<>();
  private final LoadedConfig loaded;

  /**
   * Checks the settings as a node will.
   *
   * @param defaults the settings of the shipped overlay
   * @throws ToolException if one is invalid, or can't work in a pod
   */
  PodSettings(Map<String, String> defaults, Map<String, String> chosen) {
    this.defaults = defaults;
    chosen.forEach((name, value) -> own.put(name, checked(name, value)));
    Map<String, String> all = new LinkedHashMap<>(defaults);
    all.putAll(own);
    // The loader would look for this file, which exists only in the pod.
    all.remove("KMS_CA_FILE");
    all.put("IN_ENCLAVE", "false");
    all.put("KMS_DATA_DIR", "data");
    all.put(KEYS_PASSWORD, NodeDirectory.newPassword());
    this.loaded = NodeSettings.load(all);
    require(
        get(DOMAIN).matches("[a-z0-9][a-z0-9.-]*"), DOMAIN + " must be a DNS name in lower case");
    require(
        config().chain().urls().stream()
            .noneMatch(url -> ProxyExceptions.NONE.cover(TypedUrl.host(url), port(url))),
        "NODE_URL names a loopback address, which in a pod is the pod itself. Name a provider"
            + " that pods can reach with --set NODE_URL=URL");
    require(
        proxies().noneMatch(proxy -> ProxyExceptions.NONE.cover(proxy.host(), proxy.port())),
        "The proxy has a loopback address, which in a pod is the pod itself. Name a proxy that"
            + " pods can reach");
  }

  private static String checked(String name, String value) {
    if (MANAGED.contains(name) || !name.matches("[A-Za-z_]\\w*")) {
      throw new ToolException("--set can't set " + name + ". Patch the manifests afterwards");
    }
    String text = TypedText.unquoted(value);
    require(
        text.chars().noneMatch(Character::isISOControl), name + " must not contain a line break");
    return text;
  }

  /** Returns these settings, with {@code others} for those that the user did not choose. */
  PodSettings orElse(Map<String, String> others) {
    Map<String, String> all = new LinkedHashMap<>(own);
    others.forEach(all::putIfAbsent);
    return new PodSettings(defaults, all);
  }

  /** Returns these settings, with {@code item} added to the list {@code name}. */
  PodSettings adding(String name, String item) {
    Map<String, String> all = new LinkedHashMap<>(own);
    all.put(name, (has(name) ? get(name) + "," : "") + item);
    return new PodSettings(defaults, all);
  }

  boolean has(String name) {
    return !get(name).isEmpty();
  }

  String get(String name) {
    return own.getOrDefault(name, defaults.getOrDefault(name, ""));
  }

  KmsConfig config() {
    return loaded.config();
  }

  /** Returns the node's warnings about the chosen settings, such as unknown names. */
  List<String> warnings() {
    return loaded.warnings().stream()
        .filter(warning -> own.keySet().stream().anyMatch(warning::contains))
        .toList();
  }

  /**
   * Returns these settings, with the Services' names exempt from a proxy, which can't reach them.
   */
  PodSettings withDirectMembers() {
    if (config().egress().https().isEmpty() || !get(DOMAIN).matches(".*\\.svc(\\..*)?")) {
      return this;
    }
    PodSettings direct = has("no_proxy") ? adding("no_proxy", get(DOMAIN)) : this;
    return has("no_proxy") && !has("NO_PROXY") ? direct : direct.adding("NO_PROXY", get(DOMAIN));
  }

  /** Returns the ports of the chain's providers and of the proxies. */
  List<Integer> outboundPorts() {
    return Stream.concat(
            config().chain().urls().stream().map(PodSettings::port), proxies().map(HttpProxy::port))
        .distinct()
        .toList();
  }

  private Stream<HttpProxy> proxies() {
    return Stream.concat(config().egress().https().stream(), config().egress().http().stream());
  }

  /** Returns the lines for the ConfigMap. Kustomize would make quotes part of a value. */
  String publicLines() {
    return own.keySet().stream()
        .filter(SECRET.asMatchPredicate().negate())
        .map(name -> name + "=" + own.get(name) + "\n")
        .collect(Collectors.joining());
  }

  /** Returns a copy of the settings that belong in a Secret. */
  Map<String, String> secrets() {
    Map<String, String> secrets = new LinkedHashMap<>(own);
    secrets.keySet().removeIf(SECRET.asMatchPredicate().negate());
    return secrets;
  }

  private static int port(URI url) {
    int standard = "https".equalsIgnoreCase(url.getScheme()) ? 443 : 80;
    return TypedUrl.port(url) < 0 ? standard : TypedUrl.port(url);
  }
}
