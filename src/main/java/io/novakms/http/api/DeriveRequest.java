package io.novakms.http.api;

import io.novakms.crypto.KeyDerivation;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.JsonNode;

/**
 * Which of its keys an app asks for (protocol, section 6). One that an app may not have can't be
 * asked for.
 */
public record DeriveRequest(String path, String context, int length) {
  /** The longest path, and the longest context, in bytes of UTF-8. */
  public static final int MAX_TEXT_BYTES = 4096;

  private static final int DEFAULT_LENGTH = 32;
  private static final int HKDF_BLOCK_BYTES = 32;

  /**
   * Checks every component.
   *
   * @throws KmsException BAD_REQUEST where one is out of range; with the code {@code reserved_path}
   *     where the key is not for apps
   */
  public DeriveRequest {
    if (path.isEmpty()) {
      throw KmsException.badRequest("'path' must not be empty");
    }
    requireBounded("path", path);
    requireBounded("context", context);
    if (length < 1 || length > KeyDerivation.MAX_BYTES) {
      throw KmsException.badRequest(
          "'length' must be from 1 to " + KeyDerivation.MAX_BYTES + " bytes");
    }
    if (KeyDerivation.isReserved(path, context)) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          "reserved_path",
          "this path is reserved for the nodes' own keys: choose another");
    }
  }

  /**
   * Reads {@code {path, context?, length?}}.
   *
   * @throws KmsException BAD_REQUEST as above, and where a field is missing or of another type
   */
  static DeriveRequest of(JsonNode body) {
    Fields fields = new Fields(body);
    return new DeriveRequest(
        fields.text("path"),
        fields.text("context", ""),
        (int) fields.numberOrDigits("length", DEFAULT_LENGTH, 1, KeyDerivation.MAX_BYTES));
  }

  /** Returns about how many bytes HKDF hashes: the path and the context for each block of a key. */
  long hashedBytes() {
    return (long) (path.length() + context.length()) * Math.ceilDiv(length, HKDF_BLOCK_BYTES);
  }

  private static void requireBounded(String name, String text) {
    // A char takes a byte at least, so that a huge text is refused before it is encoded.
    if (text.length() > MAX_TEXT_BYTES
        || text.getBytes(StandardCharsets.UTF_8).length > MAX_TEXT_BYTES) {
      throw KmsException.badRequest(
          "'" + name + "' must have at most " + MAX_TEXT_BYTES + " bytes in UTF-8");
    }
  }

  @Override
  public String toString() {
    return "DeriveRequest[path and context hidden]";
  }
}
