package io.novakms.config;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * One block of a PEM file (RFC 7468). Whatever is around the blocks counts for nothing, be it a
 * byte order mark, comments, the attributes that OpenSSL writes, or no line end between two files
 * that were joined.
 *
 * @param label what it says that it is, such as {@code CERTIFICATE}
 * @param der its content
 */
public record Pem(String label, byte[] der) {
  /** Characters that PEM does not use, such as the marks of a quoted mail. */
  private static final Pattern FOREIGN = Pattern.compile("[^A-Za-z0-9+/=: \\r\\n-]");

  private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) [A-Z0-9 ]+-----");
  private static final int LINE_CHARS = 64;

  /**
   * The blocks in {@code file}, in order; none where it is no PEM.
   *
   * @throws IllegalArgumentException where one is cut off, or no Base64
   */
  public static List<Pem> blocks(byte[] file) {
    String text = FOREIGN.matcher(TextFile.decodeLeniently(file)).replaceAll("");
    // The reader finds a boundary only on a line of its own.
    String lines = BOUNDARY.matcher(text).replaceAll("\n$0\n");
    List<Pem> blocks = new ArrayList<>();
    try (PemReader reader = new PemReader(new StringReader(lines))) {
      for (PemObject block = reader.readPemObject();
          block != null;
          block = reader.readPemObject()) {
        blocks.add(new Pem(block.getType(), block.getContent()));
      }
    } catch (IOException e) {
      // The cause may quote a key.
      throw new IllegalArgumentException("a PEM block is cut off or damaged");
    }
    return blocks;
  }

  /** The block as text, with a line end behind each of its lines. */
  public String text() {
    String lines = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
