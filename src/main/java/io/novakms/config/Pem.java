package io.novakms.config;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file (RFC 7468). Whatever is around the blocks counts for nothing, be it a
 * byte order mark, comments, the attributes that OpenSSL writes, or no line end between two files
 * that were joined.
 *
 * @param label what it says that it is, such as {@code CERTIFICATE}
 * @param der its content
 */
public record Pem(String label, byte[] der) {
  private static final Pattern BLOCK =
      Pattern.compile(
          "-----BEGIN (?<label>[A-Z0-9 ]+)-----((?<body>.*?)-----END \\k<label>-----)?",
          Pattern.DOTALL);

  /**
   * The blocks in {@code file}, in order; none where it is no PEM.
   *
   * @throws IllegalArgumentException where one is cut off, or no Base64
   */
  public static List<Pem> blocks(byte[] file) {
    List<Pem> blocks = new ArrayList<>();
    Matcher block = BLOCK.matcher(TextFile.decodeLeniently(file));
    while (block.find()) {
      String body = block.group("body");
      Checks.that(body != null && !body.contains("-----"), "a block of it has no end");
      blocks.add(new Pem(block.group("label"), Base64.getMimeDecoder().decode(body)));
    }
    return blocks;
  }

  /** The block as text, with a line end behind each of its lines. */
  public String text() {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
