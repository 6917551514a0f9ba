package io.novakms.secret.custody;

import io.novakms.config.TextFile;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads custody files. It returns the file byte for byte as the signer made it: one of which the
 * content is changed, truncated or extended is refused. It does not check that the signer is a node
 * of the cluster. Safe for use by many threads.
 */
public final class CustodyFileReader {
  /** The error code of its exceptions. */
  public static final String BAD_FILE = "bad_custody_file";

  /** The longest copy, in bytes: origin records, layout and UTF-16 make a file longer. */
  public static final int MAX_COPY_BYTES = 4 * 1024 * 1024;

  static final Pattern LAYOUT = Pattern.compile("[\\s\\p{Z}\\p{Cf}\\x{fffd}>=]+");
  private static final Pattern CURLY_QUOTES = Pattern.compile("[\\x{201c}-\\x{201f}]");

  private final Eip191 signatures;

  /** A reader that verifies signatures by the library in {@code providers}. */
  public CustodyFileReader(CryptoProviders providers) {
    this.signatures = new Eip191(providers);
  }

  /**
   * Reads a copy as {@code jq}, editors and mail programs save it: nothing in a custody file has a
   * blank, so blanks, line ends and the marks of a quoted mail count for nothing, like the words
   * around it. The signature is over the content.
   *
   * @throws KmsException BAD_REQUEST, with the code {@link #BAD_FILE}, where it is none
   */
  public CustodyFile read(byte[] copy) {
    if (copy.length > MAX_COPY_BYTES) {
      throw bad("it is longer than " + MAX_COPY_BYTES + " bytes");
    }
    ObjectNode json;
    try {
      json = StrictJson.object(withoutLayout(copy));
    } catch (KmsException e) {
      throw bad("it is not complete JSON: fetch it from a node again, or take another copy");
    }
    return read(json);
  }

  private static String withoutLayout(byte[] copy) {
    String text = TextFile.decodeLeniently(copy);
    // In a mail there are words around it, or the marks of a block of code.
    int start = Math.max(0, text.indexOf('{'));
    int end = Math.max(start, text.lastIndexOf('}') + 1);
    String bare = LAYOUT.matcher(text.substring(start, end)).replaceAll("");
    return CURLY_QUOTES.matcher(bare).replaceAll("\"");
  }

  /**
   * Reads a file that is an object in other JSON.
   *
   * @throws KmsException BAD_REQUEST, with the code {@link #BAD_FILE}, where it is none
   */
  public CustodyFile read(JsonNode json) {
    CustodyFile file = parse(json);
    if (!Arrays.equals(file.bytes(), canonical(json))) {
      throw bad("it has fields that do not belong there, or values in another form");
    }
    if (!signerOf(file).equals(file.signer())) {
      throw bad("its signature is not that of the node " + file.signer() + ", which it names");
    }
    return file;
  }

  static CustodyFile parse(JsonNode json) {
    JsonNode custodians = json.path(CustodyFile.CUSTODIANS);
    String format = json.path(CustodyFile.FORMAT_FIELD).stringValue(null);
    boolean isHybrid = CustodyFile.FORMAT_HYBRID.equals(format);
    boolean isRotated =
        isHybrid
            ? json.has(CustodyFile.ENCRYPTED_SECRET)
            : CustodyFile.FORMAT_WITH_GENERATIONS.equals(format);
    if (!isHybrid && !isRotated && !CustodyFile.FORMAT.equals(format)) {
      throw bad(
          "its format is not "
              + CustodyFile.FORMAT
              + ", "
              + CustodyFile.FORMAT_WITH_GENERATIONS
              + " or "
              + CustodyFile.FORMAT_HYBRID);
    }
    if (!custodians.isArray() || custodians.size() > CustodyFile.MAX_ENTRIES) {
      throw bad("it has no list of up to " + CustodyFile.MAX_ENTRIES + " custodians");
    }
    try {
      return new CustodyFile(
          ClusterIdentity.parse(json.path(CustodyFile.CLUSTER)),
          json.path(CustodyFile.THRESHOLD).intValue(0),
          Instant.ofEpochMilli(json.path(CustodyFile.CREATED_AT).longValue(0)),
          custodians.valueStream().map(CustodyEntry::parse).toList(),
          isRotated
              ? Optional.of(json.path(CustodyFile.ENCRYPTED_SECRET).asString(""))
              : Optional.empty(),
          Wallet.parse(json.path(CustodyFile.SIGNER).asString("")),
          json.path(CustodyFile.SIGNATURE).stringValue(null));
    } catch (IllegalArgumentException e) {
      throw bad("a value in it is missing or malformed");
    }
  }

  private static byte[] canonical(JsonNode json) {
    try {
      return CanonicalJson.encode(json);
    } catch (KmsException e) {
      throw bad(e.getMessage());
    }
  }

  private Wallet signerOf(CustodyFile file) {
    try {
      return signatures.recover(file.signedText(), file.signature());
    } catch (KmsException e) {
      throw bad("its signature is malformed");
    }
  }

  private static KmsException bad(String why) {
    return new KmsException(Kind.BAD_REQUEST, BAD_FILE, "the custody file: " + why);
  }
}
