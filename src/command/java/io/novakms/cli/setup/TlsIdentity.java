package io.novakms.cli.setup;

import static io.novakms.tool.Checks.require;

import io.novakms.config.Pem;
import io.novakms.config.TextFile;
import io.novakms.crypto.ChainSignatures;
import io.novakms.crypto.Pkcs12Format;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/** A private key and its certificate chain, the key's own certificate first. */
public final class TlsIdentity {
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
    require(
        identity.isPair(), keyFile + " is not the key of the first certificate in " + certificates);
    return identity;
  }

  /** Returns this identity, or throws a {@link ToolException} if callers can't verify its chain. */
  TlsIdentity requireVerifiable() {
    for (X509Certificate certificate : chain) {
      Optional<String> fault = ChainSignatures.fault(certificate, chain, List.of());
      if (fault.isPresent()) {
        throw new ToolException("In --cert, " + fault.get());
      }
    }
    return this;
  }

  public PrivateKey key() {
    return key;
  }

  public X509Certificate certificate() {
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
    require(isChain(), "The certificates must form a chain, with the node's own first");
    try {
      return Pkcs12Format.ofPrivateKey(ALIAS, key, chain, password);
    } catch (CertificateEncodingException | IOException e) {
      throw new IllegalStateException("a parsed key or certificate can't be encoded", e);
    }
  }

  private boolean isChain() {
    for (int i = 1; i < chain.size(); i++) {
      X500Principal issuer = chain.get(i - 1).getIssuerX500Principal();
      if (!issuer.equals(chain.get(i).getSubjectX500Principal())) {
        return false;
      }
    }
    return Set.copyOf(chain).size() == chain.size();
  }

  /** Returns the signature algorithm for an RSA or EC key. */
  static String signatureAlgorithm(PrivateKey key) {
    return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA384withECDSA";
  }

  /** Returns the JDK's provider for keys of that algorithm, which the server must support too. */
  static String provider(String keyAlgorithm) {
    return keyAlgorithm.equals("RSA") ? "SunRsaSign" : "SunEC";
  }

  private boolean isPair() {
    try {
      Signature signature =
          Signature.getInstance(signatureAlgorithm(key), provider(key.getAlgorithm()));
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
      CertificateFactory factory = CertificateFactory.getInstance("X.509", "SUN");
      for (Pem block : Pem.blocks(content)) {
        if (block.label().equals("CERTIFICATE")) {
          chain.add(
              (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.der())));
        }
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new ToolException(file + " contains a damaged certificate");
    }
    require(!chain.isEmpty(), file + " must contain certificates in PEM");
    return chain;
  }

  private static PrivateKey readKey(Path file) {
    String text = TextFile.decodeLeniently(ToolFiles.read(file, MAX_FILE_BYTES, "a key"));
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
        Object found = block instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : block;
        if (found instanceof PrivateKeyInfo info) {
          return privateKey(info);
        }
      }
    } catch (IOException
        | GeneralSecurityException
        | IllegalArgumentException
        | IllegalStateException e) {
      // The cause may quote the key.
    }
    throw new ToolException(file + " must contain an unencrypted RSA or EC private key in PEM");
  }

  private static PrivateKey privateKey(PrivateKeyInfo info)
      throws GeneralSecurityException, IOException {
    boolean isRsa =
        info.getPrivateKeyAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption);
    String algorithm = isRsa ? "RSA" : "EC";
    return KeyFactory.getInstance(algorithm, provider(algorithm))
        .generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
  }
}
