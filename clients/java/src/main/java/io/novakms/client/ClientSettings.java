package io.novakms.client;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * How this process reaches the cluster, as its system properties say ({@code nova-kms.client.via}),
 * or else its environment ({@code NOVA_KMS_CLIENT_VIA}). The README of the library has all of them.
 */
final class ClientSettings {
  private static final String PREFIX = "nova-kms.client.";

  private final UnaryOperator<String> lookup;

  /** Settings that {@code lookup} finds under their full names; null where there is none. */
  ClientSettings(UnaryOperator<String> lookup) {
    this.lookup = lookup;
  }

  /** Those of this process. */
  static ClientSettings ofProcess() {
    return new ClientSettings(ClientSettings::ofProcess);
  }

  /** Returns a system property, or else its environment variable, or else null. */
  static String ofProcess(String name) {
    return Optional.ofNullable(System.getProperty(name))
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
    URI capsule = setting("capsule-url", ClientSettings::url).orElse(CapsuleApi.LOCAL);
    Duration deadline = setting("deadline", ClientSettings::deadline).orElse(NovaKms.DEADLINE);
    String via = needed("via", text -> text);
    Optional<String> pin = setting("cluster-key", ClientSettings::address);
    if (via.equals("capsule") && pin.isPresent()) {
      String why =
          "needs NOVA_KMS_CLIENT_VIA=nodes, because in Capsule mode the runtime chooses the nodes";
      throw wrong("cluster-key", why, null);
    }
    return switch (via) {
      case "capsule" ->
          new CapsuleKms(
              new CapsuleApi(capsule),
              setting("trusts-absence", Boolean::valueOf).orElse(false),
              deadline);
      case "nodes" -> NovaKms.nodes(nodes(pin), keys(capsule), http()).within(deadline);
      default -> throw wrong("via", "must be 'capsule' or 'nodes', not '" + via + "'", null);
    };
  }

  private Nodes nodes(Optional<String> pin) {
    Nodes listed =
        Nodes.registered(
            needed("rpc-url", ClientSettings::url),
            needed("registry", Wallets::normal),
            needed("kms-app-id", BigInteger::new));
    Nodes nodes = pin.map(listed::pinnedTo).orElse(listed);
    return setting("older-nodes", Boolean::valueOf).orElse(false) ? nodes.withOlderOnes() : nodes;
  }

  private InstanceKeys keys(URI capsule) {
    Optional<String> wallet = setting("wallet-key-file", ClientSettings::read);
    return wallet.isEmpty()
        ? InstanceKeys.inEnclave(capsule)
        : InstanceKeys.of(wallet.get(), needed("tee-key-file", ClientSettings::read));
  }

  private HttpClient http() {
    HttpClient.Builder http = Http.client();
    setting("ca-file", ClientSettings::trusting).ifPresent(http::sslContext);
    return http.build();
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
    } catch (IOException e) {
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
  private static String unquoted(String text) {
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
