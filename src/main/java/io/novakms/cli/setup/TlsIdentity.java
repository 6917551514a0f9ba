package io.novakms.cli.setup;

import io.novakms.config.Pem;
import io.novakms.config.TypedText;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** A private key and its certificate chain, the key's own certificate first. */
final class TlsIdentity {
  /** The alias under which the server looks for its key. */
  static final String ALIAS = "nova-kms";

  private static final int MAX_FILE_BYTES = 1 << 20;

  private final PrivateKey key;
  private final List<X509Certificate> chain;

  TlsIdentity(PrivateKey key, List<X509Certificate> chain) {
    this.key = key;
    this.chain = List.copyOf(chain);
  }

  /**
   * Reads two PEM files.
   *
   * @throws ToolException if one is invalid, or the key is not that of the first certificate
   */
  static TlsIdentity read(Path certificates, Path keyFile) {
    TlsIdentity identity = new TlsIdentity(readKey(keyFile), readChain(certificates));
    if (!identity.isPair()) {
      throw new ToolException(
          keyFile + " is not the key of the first certificate in " + certificates);
    }
    return identity;
  }

  PrivateKey key() {
    return key;
  }

  X509Certificate certificate() {
    return chain.get(0);
  }

  /** Returns the certificates in a PEM file, without anything else that it contains. */
  static String certificatesIn(Path file) {
    return String.join("", readChain(file).stream().map(TlsIdentity::pem).toList());
  }

  String certificatePem() {
    return pem(certificate());
  }

  private static String pem(X509Certificate certificate) {
    try {
      return new Pem("CERTIFICATE", certificate.getEncoded()).text();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a parsed certificate can't be encoded", e);
    }
  }

  /** Returns a PKCS#12 key store with the key under {@link #ALIAS}. */
  byte[] keyStore(char[] password) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(ALIAS, key, password, chain.toArray(X509Certificate[]::new));
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      store.store(bytes, password);
      return bytes.toByteArray();
    } catch (GeneralSecurityException | IOException e) {
      throw new ToolException("The certificates must form a chain, with the node's own first");
    }
  }

  private boolean isPair() {
    try {
      String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(certificate().getPublicKey());
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static List<X509Certificate> readChain(Path file) {
    byte[] content = ToolFiles.read(file, MAX_FILE_BYTES, "certificates");
    List<X509Certificate> chain = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Pem block : Pem.blocks(content)) {
        if (block.label().equals("CERTIFICATE")) {
          chain.add(
              (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.der())));
        }
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new ToolException(file + " contains a damaged certificate");
    }
    if (chain.isEmpty()) {
      throw new ToolException(file + " must contain certificates in PEM");
    }
    return chain;
  }

  private static PrivateKey readKey(Path file) {
    String text = TypedText.of(ToolFiles.read(file, MAX_FILE_BYTES, "a key"));
    String invalid = file + " must contain an unencrypted RSA or EC private key in PEM";
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
        Object found = block instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : block;
        if (found instanceof PrivateKeyInfo info) {
          return new JcaPEMKeyConverter().getPrivateKey(info);
        }
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      // The cause may quote the key.
      throw new ToolException(invalid);
    }
    throw new ToolException(invalid);
  }
}
