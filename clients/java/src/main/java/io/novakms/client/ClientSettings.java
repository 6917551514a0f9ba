package io.novakms.client;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * How this process reaches the cluster, as its system properties say ({@code nova-kms.client.via}),
 * or else its environment ({@code NOVA_KMS_CLIENT_VIA}). The README of the library has all of them.
 */
final class ClientSettings {
  static final String PREFIX = "nova-kms.client.";

  private static final String PIN = "cluster-key";

  /** {@code nova-kms dev} sets this instead of the pin, which Capsule mode would refuse. */
  private static final String DEV_PIN = "nova-kms.dev.cluster-key";

  private static final String POST_QUANTUM = "post-quantum";
  private static final String GENERATION = "generation";
  private static final String GRANT_FILE = "grant-file";
  private static final Set<String> SAFEGUARDS =
      Set.of(PREFIX + PIN, PREFIX + POST_QUANTUM, PREFIX + GENERATION);

  private final UnaryOperator<String> lookup;
  private final Supplier<Set<String>> otherProperties;

  /** Settings that {@code lookup} finds under their full names; null where there is none. */
  ClientSettings(UnaryOperator<String> lookup) {
    this(lookup, Set::of);
  }

  /** The same, with the names of the properties that come from elsewhere than this process. */
  ClientSettings(UnaryOperator<String> lookup, Supplier<Set<String>> otherProperties) {
    this.lookup = lookup;
    this.otherProperties = otherProperties;
  }

  /** Those of this process. */
  static ClientSettings ofProcess() {
    return new ClientSettings(ClientSettings::ofProcess);
  }

  /** Returns a system property, or else its environment variable, or else null. */
  static String ofProcess(String name) {
    return Optional.ofNullable(System.getProperty(name))
        // A start script with an unset variable must not lift a safeguard.
        .filter(text -> !text.isBlank() || !SAFEGUARDS.contains(name))
        .orElseGet(() -> System.getenv(variable(name)));
  }

  static String variable(String name) {
    return name.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
  }

  /** Whether there are any. */
  boolean areThere() {
    return find("via").isPresent();
  }

  /**
   * The cluster.
   *
   * @throws IllegalStateException where a setting is missing or wrong; the message names it
   */
  NovaKms connect() {
    return connect(Optional.empty());
  }

  /** As {@link #connect()}, with any grants that the code supplies. */
  NovaKms connect(Optional<Supplier<Grant>> grants) {
    URI capsule = setting("capsule-url", ClientSettings::url).orElse(CapsuleApi.LOCAL);
    Optional<Duration> deadline = setting("deadline", ClientSettings::deadline);
    // A misspelled name explains a missing setting, so it is reported first.
    pin();
    String via = needed("via", text -> text);
    if (grants.isPresent() && via.equals("capsule")) {
      throw wrong("via", "must be 'nodes', because the Capsule runtime can't hold a grant", null);
    }
    return switch (via) {
      case "capsule" ->
          capsule(
              capsule,
              setting("trusts-absence", Boolean::valueOf).orElse(false),
              deadline.orElse(NovaKms.DEADLINE));
      case "nodes" -> configuredCluster(capsule, deadline, grants);
      default -> throw wrong("via", "must be 'capsule' or 'nodes', not '" + via + "'", null);
    };
  }

  /** Returns the config source's argument of {@link NovaKms#consistent}, if it is set. */
  Optional<Boolean> configConsistent() {
    return setting("config-consistent", ClientSettings::flag);
  }

  private static boolean flag(String text) {
    if (!text.matches("(?i)true|false")) {
      throw new IllegalArgumentException("it must be true or false");
    }
    return Boolean.parseBoolean(text);
  }

  /** Returns a client of the Capsule runtime, unless a setting needs the nodes. */
  NovaKms capsule(URI url, boolean trustsAbsence, Duration deadline) {
    String why =
        "needs NOVA_KMS_CLIENT_VIA=nodes or NovaKms.nodes(...), because in Capsule mode the runtime"
            + " chooses the nodes";
    if (pin().isPresent()) {
      throw wrong(PIN, why, null);
    }
    if (find("fallback-nodes").isPresent()) {
      throw wrong("fallback-nodes", why, null);
    }
    if (lookup.apply(PREFIX + GRANT_FILE) != null) {
      throw wrong(GRANT_FILE, why, null);
    }
    if (setting(POST_QUANTUM, ClientSettings::mode).equals(Optional.of(PostQuantum.REQUIRE))) {
      throw wrong(
          POST_QUANTUM,
          "is 'require', but the Capsule runtime's KMS routes can't use a post-quantum channel; set"
              + " NOVA_KMS_CLIENT_VIA=nodes, or use NovaKms.nodes(...)",
          null);
    }
    if (generation().orElse(0) != 0) {
      throw wrong(
          GENERATION,
          "must be 0 in Capsule mode, because the runtime has no other keys; for those, set"
              + " NOVA_KMS_CLIENT_VIA=nodes, or use NovaKms.nodes(...)",
          null);
    }
    return new CapsuleKms(new CapsuleApi(url), trustsAbsence, deadline);
  }

  /** Returns a client of {@code given}, with the pin and the fallback that the code left open. */
  NovaKms cluster(Nodes given, InstanceKeys keys, Http http) {
    return cluster(given, keys, http, Optional.empty());
  }

  private NovaKms cluster(Nodes given, InstanceKeys keys, Http http, Optional<Duration> deadline) {
    Optional<String> choice = choice(given.clusterKey());
    Optional<HeldGrant> grant = given.grant().or(this::grant);
    if (choice.isEmpty() && grant.isEmpty() && given.isOnChain()) {
      choice = Optional.of(developmentPin());
    }
    Nodes nodes =
        grant
            .map(given::holding)
            .orElse(given)
            .withClusterKey(
                choice
                    .filter(ClientSettings::isPin)
                    .or(() -> grant.map(held -> Nodes.PIN_OF_GRANT)));
    if (nodes.fallback().isEmpty()) {
      nodes = nodes.withFallback(setting("fallback-nodes", ClientSettings::urls).orElse(List.of()));
    }
    if (!nodes.fallback().isEmpty() && nodes.clusterKey().isEmpty()) {
      String why =
          "needs a pin, because nothing else proves that these nodes are genuine; set"
              + " NOVA_KMS_CLIENT_CLUSTER_KEY, or call Nodes.pinnedTo";
      throw wrong("fallback-nodes", why, null);
    }
    nodes = nodes.withPostQuantum(postQuantum(nodes.postQuantum()));
    return new ClusterKms(
        new Cluster(nodes, keys, http),
        deadline.orElse(NovaKms.DEADLINE),
        deadline.isEmpty(),
        generation());
  }

  /** Returns the grant of the settings, whose file must be readable now. */
  Optional<HeldGrant> grant() {
    if (lookup.apply(PREFIX + GRANT_FILE) != null && find(GRANT_FILE).isEmpty()) {
      throw wrong(GRANT_FILE, "is empty; name a grant, or unset it to act as an instance", null);
    }
    return setting(
        GRANT_FILE,
        file -> {
          Supplier<Grant> reader = () -> Grant.parse(read(file));
          reader.get();
          return new HeldGrant(reader, true, InstantSource.system());
        });
  }

  /** Returns the generation for calls that name none, if it is set. */
  private OptionalInt generation() {
    return setting(GENERATION, ClientSettings::generation).orElse(OptionalInt.empty());
  }

  private static OptionalInt generation(String text) {
    if (!text.strip().matches("[0-9]{1,9}")) {
      throw new IllegalArgumentException("it must be an integer from 0 to " + Generations.MAX);
    }
    return OptionalInt.of(Generations.checked(Integer.parseInt(text.strip())));
  }

  /**
   * Returns the mode of the code, or else that of the settings.
   *
   * @throws IllegalStateException if it uses channels, and Bouncy Castle is too old for them
   */
  PostQuantum postQuantum(Optional<PostQuantum> inCode) {
    Optional<PostQuantum> configured = setting(POST_QUANTUM, ClientSettings::mode);
    PostQuantum mode = inCode.or(() -> configured).orElse(PostQuantum.REQUIRE);
    if (mode != PostQuantum.OFF && !MlKem.isAvailable()) {
      throw new IllegalStateException(
          "calls to nodes use post-quantum channels, which need " + BouncyCastleJar.REMEDY);
    }
    return mode;
  }

  private static PostQuantum mode(String text) {
    return Stream.of(PostQuantum.values())
        .filter(mode -> mode.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("it must be prefer, require or off"));
  }

  /** Returns the pin of the settings, and fails as {@link #choice} does. */
  Optional<String> pin() {
    return choice(Optional.empty()).filter(ClientSettings::isPin);
  }

  private static boolean isPin(String choice) {
    return !choice.equalsIgnoreCase(Nodes.NO_PIN);
  }

  private String developmentPin() {
    String why =
        "is not set, so the chain's provider would decide which cluster gives this app its keys;"
            + " set it to the address that 'nova-kms app-env' prints, or to 'none' to trust the"
            + " provider";
    return Optional.ofNullable(lookup.apply(DEV_PIN))
        .filter(text -> !text.isBlank())
        .map(text -> address(unquoted(text)))
        .orElseThrow(() -> wrong(PIN, why, null));
  }

  /**
   * Returns the pin or {@code none} of the code, or else of the settings. Every client is built
   * through here.
   *
   * @throws IllegalStateException if the code contradicts a pin of the settings, the setting is
   *     malformed, or any setting's name is misspelled
   */
  private Optional<String> choice(Optional<String> inCode) {
    Optional<String> configured = setting(PIN, text -> isPin(text) ? address(text) : Nodes.NO_PIN);
    boolean isPinned = configured.filter(ClientSettings::isPin).isPresent();
    if (inCode.isPresent() && isPinned && !inCode.equals(configured)) {
      throw new IllegalStateException(
          ("this client is pinned to %s in code, but to %s by %s; keep one of them. To use two"
                  + " clusters, pin each in code")
              .formatted(inCode.get(), configured.get(), variable(PREFIX + PIN)));
    }
    Set<String> properties = new HashSet<>(System.getProperties().stringPropertyNames());
    properties.addAll(otherProperties.get());
    SettingNames.check(System.getenv().keySet(), properties);
    return inCode.or(() -> configured);
  }

  private NovaKms configuredCluster(
      URI capsule, Optional<Duration> deadline, Optional<Supplier<Grant>> grants) {
    URI rpc = needed("rpc-url", ClientSettings::url);
    String contract = needed("registry", Wallets::normal);
    BigInteger appId = needed("kms-app-id", BigInteger::new);
    InstanceKeys keys = keys(capsule);
    Http http = http();
    Registry registry = new Registry(rpc, contract, find("ca-file").map(file -> http));
    Nodes registered = new RegisteredNodes(registry, appId, Pauses::new);
    Nodes nodes = grants.map(registered::withGrant).orElse(registered);
    boolean hasOlder = setting("older-nodes", Boolean::valueOf).orElse(false);
    return cluster(hasOlder ? nodes.withOlderOnes() : nodes, keys, http, deadline);
  }

  private static List<URI> urls(String text) {
    return Stream.of(text.split("[,\\s\"']+"))
        .filter(url -> !url.isEmpty())
        .map(url -> Node.checked(url(url)))
        .toList();
  }

  private InstanceKeys keys(URI capsule) {
    Optional<String> wallet = setting("wallet-key-file", ClientSettings::read);
    return wallet.isEmpty()
        ? InstanceKeys.inEnclave(capsule)
        : InstanceKeys.of(wallet.get(), needed("tee-key-file", ClientSettings::read));
  }

  private Http http() {
    HttpClient.Builder http = Http.client();
    setting("ca-file", ClientSettings::trusting).ifPresent(http::sslContext);
    return new Http(http);
  }

  private static String address(String text) {
    return Wallets.checked("0x" + text.strip().replaceFirst("^0[xX]", ""));
  }

  /** The message omits the URL, which may hold an API key. */
  private static URI url(String text) {
    try {
      URI url = new URI(text);
      Http.requireWebUrl(url, "this setting");
      return url;
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("it is not a URL; check character " + (e.getIndex() + 1));
    }
  }

  private static Duration deadline(String text) {
    try {
      return Deadline.positive(Duration.parse(text));
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("it must be a duration such as PT30S, not " + text, e);
    }
  }

  private static String read(String file) {
    try {
      return Json.withoutMark(Files.readString(Path.of(file))).strip();
    } catch (IOException | InvalidPathException e) {
      // The cause would quote the path, which is the private key if that was set by mistake.
      throw new IllegalArgumentException(
          "it must name a readable file in UTF-8 (" + e.getClass().getSimpleName() + ")");
    }
  }

  /** Trusts the authorities in a PEM file, and no others. */
  private static SSLContext trusting(String file) {
    try (InputStream pem = Files.newInputStream(Path.of(file))) {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate authority :
          CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        authorities.setCertificateEntry("authority " + authorities.size(), authority);
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException("the file has no readable PEM certificates", e);
    }
  }

  private Optional<String> find(String name) {
    return Optional.ofNullable(lookup.apply(PREFIX + name)).filter(text -> !text.isBlank());
  }

  private <T> Optional<T> setting(String name, Function<String, T> reader) {
    try {
      return find(name).map(ClientSettings::unquoted).map(reader);
    } catch (IllegalArgumentException e) {
      throw wrong(name, "is not usable: " + e.getMessage(), e);
    }
  }

  /** Docker's --env-file and properties files keep the quotes that a shell would remove. */
  static String unquoted(String text) {
    return text.strip().replaceFirst("^([\"'])(.*)\\1$", "$2");
  }

  private <T> T needed(String name, Function<String, T> reader) {
    return setting(name, reader).orElseThrow(() -> wrong(name, "is missing", null));
  }

  private static IllegalStateException wrong(String name, String what, Throwable cause) {
    String full = PREFIX + name;
    return new IllegalStateException(full + " (" + variable(full) + ") " + what, cause);
  }
}
