package io.novakms.wiring.server;

import io.novakms.crypto.ChainSignatures;
import io.novakms.crypto.KeyStores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;

/** The key store with which the server answers TLS, a PKCS#12 or JKS file. */
final class TlsKeyStore {
  private static final int MAX_BYTES = 8 << 20;

  private final Path path;
  private final char[] password;
  private final Optional<String> alias;

  /**
   * The key store as the server is configured to open it.
   *
   * @param password of the file and of the keys in it
   * @param alias of the key; if it is empty, the server may use every key
   */
  TlsKeyStore(Path path, String password, Optional<String> alias) {
    this.path = path;
    this.password = password.toCharArray();
    this.alias = alias;
  }

  /** Returns the location of the file. */
  Path path() {
    return path;
  }

  /** Returns the current content of the file. */
  byte[] read() throws TlsException {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] content = in.readNBytes(MAX_BYTES + 1);
      if (content.length > MAX_BYTES) {
        throw new TlsException(path + " is larger than 8 MiB; name a PKCS#12 key store");
      }
      return content;
    } catch (NoSuchFileException e) {
      throw new TlsException("there is no key store " + path + "; put it there, or name another");
    } catch (AccessDeniedException e) {
      throw new TlsException(
          "the server's user may not read the key store " + path + "; give that user read access");
    } catch (IOException e) {
      throw new TlsException(path + " cannot be read; check that it is a file on a working disk");
    }
  }

  /**
   * Opens one version of the file. If it has several keys that the server may use, all of their
   * chains count.
   *
   * @param trusted the authorities at which a chain may end
   * @throws TlsException if no handshake can work with {@code content}
   */
  TlsIdentity open(byte[] content, List<X509Certificate> trusted) throws TlsException {
    try {
      KeyStore store = KeyStores.read(content, password);
      KeyStore chosen = KeyStores.empty();
      List<List<X509Certificate>> chains = new ArrayList<>();
      for (String name : servedAliases(store)) {
        PrivateKey key = (PrivateKey) store.getKey(name, password);
        if (!(store.getCertificate(name) instanceof X509Certificate certificate)
            || !belongTogether(key, certificate)) {
          throw new TlsException(
              path + " has no certificate that matches the private key " + name + "; export both");
        }
        chosen.setKeyEntry(name, key, password, store.getCertificateChain(name));
        List<X509Certificate> chain =
            Stream.of(store.getCertificateChain(name)).map(X509Certificate.class::cast).toList();
        chains.add(verifiable(chain, trusted));
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509", "SunJSSE");
      keys.init(chosen, password);
      TlsIdentity identity = new TlsIdentity(chains, keys.getKeyManagers());
      if (!TrialHandshake.succeeds(identity)) {
        throw new TlsException(
            "this Java completes no TLS handshake with the %s key in %s; get a certificate for an RSA or EC key, such as P-384"
                .formatted(chains.get(0).get(0).getPublicKey().getAlgorithm(), path));
      }
      return identity;
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      // The JDK's parser also reports a damaged file with unchecked exceptions.
      throw new TlsException(
          KeyStores.isOfPassword(e)
              ? wrongPassword()
              : path
                  + " is not a PKCS#12 file, or damaged; create it again from the key and the"
                  + " certificate chain");
    }
  }

  /** The trial handshake trusts any chain, so it does not show that callers can verify this one. */
  private List<X509Certificate> verifiable(
      List<X509Certificate> chain, List<X509Certificate> trusted) throws TlsException {
    List<X509Certificate> needed = ServedChain.needed(chain, trusted);
    for (X509Certificate certificate : needed) {
      Optional<String> fault = ChainSignatures.fault(certificate, chain, trusted);
      if (fault.isPresent()) {
        throw new TlsException("in " + path + ", " + fault.get());
      }
    }
    return needed;
  }

  private List<String> servedAliases(KeyStore store) throws GeneralSecurityException, TlsException {
    List<String> keys = new ArrayList<>();
    for (String name : Collections.list(store.aliases())) {
      if (store.isKeyEntry(name) && store.getKey(name, password) instanceof PrivateKey) {
        keys.add(name);
      }
    }
    if (keys.isEmpty()) {
      throw new TlsException(
          path + " holds no private key; create it again from the key and the certificate chain");
    }
    // Servers tell upper case from lower case.
    if (alias.isPresent() && !keys.contains(alias.get())) {
      throw new TlsException(
          "%s holds no private key with the alias %s".formatted(path, alias.get())
              + "; set TLS_ALIAS, or --sslcert of Payara Micro, to the one that it has: "
              + String.join(", ", keys));
    }
    return alias.map(List::of).orElse(keys);
  }

  /** Returns false if the certificate's public key rejects a signature of {@code key}. */
  private static boolean belongTogether(PrivateKey key, X509Certificate certificate)
      throws GeneralSecurityException {
    // The name of a key's type depends on its provider.
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC", "ECDSA" -> "SHA256withECDSA";
          case "EdDSA", "Ed25519", "Ed448" -> key.getAlgorithm();
          default -> null;
        };
    if (algorithm == null) {
      return true;
    }
    Signature signer = Signature.getInstance(algorithm);
    signer.initSign(key);
    signer.update(certificate.getEncoded());
    byte[] signature = signer.sign();
    try {
      Signature verifier = Signature.getInstance(algorithm);
      verifier.initVerify(certificate.getPublicKey());
      verifier.update(certificate.getEncoded());
      return verifier.verify(signature);
    } catch (InvalidKeyException | SignatureException e) {
      return false;
    }
  }

  private String wrongPassword() {
    return "the password that the server was given does not open "
        + path
        + "; give it the right one (TLS_KEYSTORE_PASSWORD in the environment of Payara Server,"
        + " javax.net.ssl.keyStorePassword on Payara Micro), without quotes or blanks around it";
  }
}
