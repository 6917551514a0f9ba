package io.novakms.cli.setup;

import io.novakms.config.Pem;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A certificate authority for trial clusters, kept as {@code ca.pem} and an unencrypted {@code
 * ca.key}. New keys are on P-384. Its certificates have the key usages and key identifiers that RFC
 * 5280 requires, which Python 3.13 and other strict verifiers check.
 */
public final class DevelopmentCa {
  static final String CERTIFICATE = "ca.pem";

  private static final String KEY = "ca.key";
  private static final X500Principal NAME = new X500Principal("CN=Nova KMS development CA");
  private static final X500Principal NODE = new X500Principal("CN=Nova KMS node");
  private static final Duration CA_LIFETIME = Duration.ofDays(3650);
  private static final Duration NODE_LIFETIME = Duration.ofDays(365);
  private static final int SERIAL_BITS = 127;

  private final TlsIdentity own;

  private DevelopmentCa(TlsIdentity own) {
    this.own = own;
  }

  /** Opens the authority in {@code directory}, and creates it there first if there is none. */
  static DevelopmentCa in(Path directory) {
    if (Files.notExists(directory.resolve(CERTIFICATE))) {
      NewDirectory.requireUnused(directory);
      NewDirectory.create(directory);
      TlsIdentity created = create(NAME);
      ToolFiles.createForOwner(
          directory.resolve(KEY), new Pem("PRIVATE KEY", created.key().getEncoded()).text());
      ToolFiles.createForOwner(directory.resolve(CERTIFICATE), created.certificatePem());
    }
    return new DevelopmentCa(
        TlsIdentity.read(directory.resolve(CERTIFICATE), directory.resolve(KEY)));
  }

  /** Creates an authority with this distinguished name, whose key is only in memory. */
  public static DevelopmentCa inMemory(String name) {
    return new DevelopmentCa(create(new X500Principal(name)));
  }

  /** Returns a new key with a certificate for {@code host} that expires with the authority. */
  TlsIdentity issueForLifetime(String host) {
    return issue(List.of(host), certificate().getNotAfter().toInstant());
  }

  /** Returns the authority's own certificate. */
  public X509Certificate certificate() {
    return own.certificate();
  }

  /** Returns the authority's own certificate in PEM. */
  public String certificatePem() {
    return own.certificatePem();
  }

  /** Returns a new key with a server certificate for {@code host}, a DNS name or an IP address. */
  TlsIdentity issue(String host) {
    return issue(List.of(host), start().plus(NODE_LIFETIME));
  }

  /** Returns a new key with a server certificate for {@code hosts} that expires at {@code end}. */
  public TlsIdentity issue(List<String> hosts, Instant end) {
    try {
      KeyPair keys = newKeys();
      X509Certificate issuer = own.certificate();
      GeneralName[] names = hosts.stream().map(DevelopmentCa::name).toArray(GeneralName[]::new);
      AuthorityKeyIdentifier issuerId =
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer.getPublicKey());
      ExtendedKeyUsage forServers = new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth);
      X509v3CertificateBuilder builder =
          builder(issuer.getSubjectX500Principal(), NODE, keys.getPublic(), end)
              .addExtension(Extension.authorityKeyIdentifier, false, issuerId)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.extendedKeyUsage, false, forServers)
              .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
      return new TlsIdentity(keys.getPrivate(), List.of(sign(builder, own.key()), issuer));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("this Java can't issue a certificate", e);
    }
  }

  private static GeneralName name(String host) {
    return new GeneralName(
        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  /** Certificates are valid since yesterday, for clients whose clock is slow. */
  private static Instant start() {
    return Instant.now().minus(Duration.ofDays(1));
  }

  private static TlsIdentity create(X500Principal name) {
    try {
      KeyPair keys = newKeys();
      X509v3CertificateBuilder builder =
          builder(name, name, keys.getPublic(), start().plus(CA_LIFETIME))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return new TlsIdentity(keys.getPrivate(), List.of(sign(builder, keys.getPrivate())));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("this Java can't create a certificate", e);
    }
  }

  private static X509v3CertificateBuilder builder(
      X500Principal issuer, X500Principal subject, PublicKey key, Instant end)
      throws GeneralSecurityException, IOException {
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom());
    SubjectKeyIdentifier keyId = new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key);
    return new JcaX509v3CertificateBuilder(
            issuer, serial, Date.from(start()), Date.from(end), subject, key)
        .addExtension(Extension.subjectKeyIdentifier, false, keyId);
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException, OperatorCreationException {
    JcaContentSignerBuilder signer =
        new JcaContentSignerBuilder(TlsIdentity.signatureAlgorithm(key))
            .setProvider(TlsIdentity.provider(key.getAlgorithm()));
    return new JcaX509CertificateConverter()
        .setProvider("SUN")
        .getCertificate(builder.build(signer.build(key)));
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    // SunEC's generator fails behind Bouncy Castle, so any provider makes the keys.
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp384r1"));
    KeyPair made = generator.generateKeyPair();
    KeyFactory jdk = KeyFactory.getInstance("EC", "SunEC");
    return new KeyPair(
        (PublicKey) jdk.translateKey(made.getPublic()),
        (PrivateKey) jdk.translateKey(made.getPrivate()));
  }
}
