package io.novakms.crypto;

import io.novakms.model.KmsException;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;

/**
 * The one text of a JSON value that both ends of a signature agree on (protocol, section 7): object
 * keys sorted by code point at every level, no white space, UTF-8, and no character escaped that
 * JSON lets stand. Control characters without a short escape are written as {@code \}{@code u} and
 * four lower-case digits.
 *
 * <p>Fractions and exponents are refused: languages don't agree on their digits, and nothing that
 * the protocol signs holds one.
 */
public final class CanonicalJson {
  private static final ObjectWriter WRITER =
      JsonMappers.DEFAULT.writer().without(JsonWriteFeature.WRITE_HEX_UPPER_CASE);

  private CanonicalJson() {}

  /**
   * The canonical text of {@code json}, in UTF-8.
   *
   * @throws KmsException of kind BAD_REQUEST where a number is not whole, or a text is not valid
   *     Unicode
   */
  public static byte[] encode(JsonNode json) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(json, bytes);
    return bytes.toByteArray();
  }

  /** As {@link #encode}, so that a large body can be hashed without a second copy of it. */
  static void write(JsonNode json, OutputStream out) {
    // Unlike Jackson's own UTF-8, this encoder reports an unpaired surrogate.
    Writer utf8 = new OutputStreamWriter(out, StandardCharsets.UTF_8.newEncoder());
    try (JsonGenerator to = WRITER.createGenerator(utf8)) {
      write(json, to);
    } catch (JacksonIOException e) {
      throw KmsException.badRequest("a string contains an unpaired surrogate");
    }
  }

  private static void write(JsonNode json, JsonGenerator to) {
    switch (json.getNodeType()) {
      case OBJECT -> {
        List<String> names = new ArrayList<>(json.propertyNames());
        names.sort(CanonicalJson::compareByCodePoint);
        to.writeStartObject();
        names.forEach(name -> write(json.get(name), to.writeName(name)));
        to.writeEndObject();
      }
      case ARRAY -> {
        to.writeStartArray();
        json.forEach(item -> write(item, to));
        to.writeEndArray();
      }
      case STRING -> to.writeString(json.stringValue(null));
      case BOOLEAN, NULL -> to.writeRawValue(json.asString("null"));
      case NUMBER -> writeNumber(json, to);
      default -> throw KmsException.badRequest("a value is not of a JSON type");
    }
  }

  private static void writeNumber(JsonNode number, JsonGenerator to) {
    if (!number.isIntegralNumber()) {
      throw KmsException.badRequest("numbers in a signed body must be whole");
    }
    to.writeNumber(number.asString(""));
  }

  /**
   * Compares texts in the order of their UTF-8 bytes. Code points above U+FFFF sort last, though
   * their UTF-16 units are below U+E000.
   */
  public static int compareByCodePoint(String a, String b) {
    int shorter = Math.min(a.length(), b.length());
    for (int i = 0; i < shorter; i++) {
      char x = a.charAt(i);
      char y = b.charAt(i);
      if (x != y) {
        boolean beyond = Character.isSurrogate(x);
        return beyond == Character.isSurrogate(y) ? x - y : beyond ? 1 : -1;
      }
    }
    return a.length() - b.length();
  }
}
