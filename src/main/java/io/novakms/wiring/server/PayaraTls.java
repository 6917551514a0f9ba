package io.novakms.wiring.server;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * How a listener of Payara is configured for TLS. A value that is not set is empty.
 *
 * @param keyStore the path of its own key store
 * @param type of its own key store
 * @param password of its own key store; may be a reference that could not be resolved
 * @param passwordProvider {@code plain} where that is the password itself
 * @param alias of its key
 */
record PayaraTls(
    Optional<String> keyStore,
    Optional<String> type,
    Optional<String> password,
    Optional<String> passwordProvider,
    Optional<String> alias) {
  private static final String PROPERTY = "javax.net.ssl.keyStore";
  private static final String MORE = "fish.payara.ssl.additionalKeyStores";
  private static final List<String> FILES = List.of("PKCS12", "JKS");

  /**
   * That of the listener with this name; empty where it speaks plain HTTP.
   *
   * @throws ReflectiveOperationException where the server is another one than it is taken for
   */
  static Optional<PayaraTls> of(PayaraServices payara, String listener)
      throws ReflectiveOperationException {
    PayaraObject protocol = PayaraListener.named(payara, listener).get("findHttpProtocol");
    PayaraObject ssl = protocol.get("getSsl");
    if (ssl.value() == null || !protocol.isOn("getSecurityEnabled")) {
      return Optional.empty();
    }
    return Optional.of(
        new PayaraTls(
            text(ssl.text("getKeyStore")),
            text(ssl.text("getKeyStoreType")),
            text(ssl.text("getKeyStorePassword")),
            text(ssl.text("getKeyStorePasswordProvider")),
            text(ssl.text("getCertNickname"))));
  }

  /**
   * The key store that Payara opens for it: its own, or else that of the whole server. Empty where
   * it is not known with which password, or how, Payara opens it.
   *
   * @param properties the system property of a name, or null
   */
  Optional<TlsKeyStore> opened(UnaryOperator<String> properties) {
    boolean own = keyStore.isPresent();
    Optional<String> path = own ? keyStore : text(properties.apply(PROPERTY));
    Optional<String> secret =
        own
            ? password.filter(given -> passwordProvider.filter("plain"::equals).isPresent())
            : text(properties.apply(PROPERTY + "Password"));
    // With more key stores, the key may be in another.
    boolean isKnown =
        text(properties.apply(MORE)).isEmpty()
            && Stream.of(own ? type : text(properties.apply(PROPERTY + "Type")))
                .flatMap(Optional::stream)
                .allMatch(name -> FILES.stream().anyMatch(name::equalsIgnoreCase));
    return path.filter(file -> isKnown)
        .flatMap(file -> secret.map(word -> new TlsKeyStore(Path.of(file), word, alias)));
  }

  @Override
  public String toString() {
    return "PayaraTls[" + keyStore.orElse("the server's") + "]";
  }

  private static Optional<String> text(String value) {
    return Optional.ofNullable(value).filter(text -> !text.isBlank());
  }
}
