import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

/**
 * Copies Java's list of authorities so that the same certificates make the same file: {@code java
 * AuthorityList.java FROM TO [PEM]}. Debian makes its list when the package is installed, and notes
 * when; this one is in order, and PKCS#12 has no place for a time.
 */
final class AuthorityList {
  private static final char[] USUAL_PASSWORD = "changeit".toCharArray();
  private static final Base64.Encoder PEM_LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  private AuthorityList() {}

  /**
   * Copies the file {@code args[0]} to {@code args[1]}, which Java opens without a password, and in
   * OpenSSL's format to {@code args[2]}, if that is given.
   */
  public static void main(String[] args) throws GeneralSecurityException, IOException {
    System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
    System.setProperty("keystore.pkcs12.certProtectionAlgorithm", "NONE");
    KeyStore from = KeyStore.getInstance(new File(args[0]), USUAL_PASSWORD);
    KeyStore to = KeyStore.getInstance("PKCS12");
    to.load(null, null);
    List<String> names = Collections.list(from.aliases());
    Collections.sort(names);
    StringBuilder pem = new StringBuilder();
    for (String name : names) {
      to.setCertificateEntry(name, from.getCertificate(name));
      pem.append("-----BEGIN CERTIFICATE-----\n")
          .append(PEM_LINES.encodeToString(from.getCertificate(name).getEncoded()))
          .append("\n-----END CERTIFICATE-----\n");
    }
    if (args.length > 2) {
      Files.writeString(Path.of(args[2]), pem);
    }
    try (OutputStream out = Files.newOutputStream(Path.of(args[1]))) {
      to.store(out, USUAL_PASSWORD);
    }
  }
}
