package io.novakms.http.message;

import static io.novakms.model.KmsException.badRequest;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Parsing;
import io.novakms.model.WriteConcern;
import io.novakms.store.KeyText;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * What an app's request holds, field by field. A field that is there has the type that the protocol
 * gives it (section 6): null is no text, and {@code "32"} is no number, but where clients that are
 * deployed send it so. Fields that the protocol does not know are ignored, as a later one may.
 *
 * <p>Every method throws a {@link KmsException} of kind BAD_REQUEST that names the field, where a
 * field is not as it has to be.
 */
public final class Fields {
  // As many as a long surely holds.
  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

  private final JsonNode body;

  /** The fields of {@code body}, which has to be a JSON object. */
  public Fields(JsonNode body) {
    if (!body.isObject()) {
      throw badRequest("the envelope must contain a JSON object");
    }
    this.body = body;
  }

  public boolean has(String name) {
    return body.has(name);
  }

  /** The text {@code name}, which has to be there. */
  public String text(String name) {
    return text(name, body.path(name));
  }

  private static String text(String name, JsonNode value) {
    String text = value.stringValue(null);
    if (text == null) {
      throw badRequest("'" + name + "' has to be a string");
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw badRequest("'" + name + "' contains an unpaired surrogate, which is not valid Unicode");
    }
    return text;
  }

  /** The text {@code name}, or {@code otherwise} where it is not there. */
  public String text(String name, String otherwise) {
    return has(name) ? text(name) : otherwise;
  }

  /** Returns the array of texts {@code name}, which must be there. */
  public List<String> texts(String name) {
    if (!body.path(name).isArray()) {
      throw badRequest("'" + name + "' must be an array of strings");
    }
    return body.path(name).valueStream().map(one -> text(name + "[]", one)).toList();
  }

  /** The text {@code name} of 1 to {@code most} characters; empty where it is not there. */
  public Optional<String> optionalText(String name, int most) {
    if (!has(name)) {
      return Optional.empty();
    }
    String text = text(name);
    if (text.isEmpty() || text.codePointCount(0, text.length()) > most) {
      throw badRequest("'" + name + "' has to have 1 to " + most + " characters");
    }
    return Optional.of(text);
  }

  /** Returns the fields of the object {@code name}; empty if it is absent or null. */
  public Optional<Fields> object(String name) {
    if (body.hasNonNull(name) && !body.path(name).isObject()) {
      throw badRequest("'" + name + "' must be an object");
    }
    return Optional.of(body.path(name)).filter(JsonNode::isObject).map(Fields::new);
  }

  /** Whether {@code name} is true; false where it is not there. */
  public boolean flag(String name) {
    if (has(name) && !body.path(name).isBoolean()) {
      throw badRequest("'" + name + "' has to be true or false");
    }
    return body.path(name).booleanValue(false);
  }

  /** The key {@code name} of a value. */
  public String key(String name) {
    String key = text(name);
    try {
      KeyText.requireValid(key);
      return key;
    } catch (IllegalArgumentException e) {
      throw badRequest(e.getMessage());
    }
  }

  /**
   * Parses a field's {@code value}. A refusal has the parser's own message behind {@code prefix}.
   */
  public static <V, T> T parse(V value, Function<V, T> parser, String prefix) {
    try {
      return parser.apply(value);
    } catch (IllegalArgumentException e) {
      throw new KmsException(Kind.BAD_REQUEST, prefix + e.getMessage(), e);
    }
  }

  /** As {@link #number}, or {@code otherwise} where it is null: deployed clients send that. */
  public long numberOrNull(String name, long otherwise, long least, long most) {
    return body.path(name).isNull() ? otherwise : number(name, otherwise, least, most);
  }

  /** As {@link #number}; or the same in decimal digits as text, as deployed clients send it. */
  public long numberOrDigits(String name, long otherwise, long least, long most) {
    String digits = body.path(name).stringValue(null);
    if (digits == null) {
      return number(name, otherwise, least, most);
    }
    if (!DIGITS.matcher(digits).matches()
        || Long.parseLong(digits) < least
        || Long.parseLong(digits) > most) {
      throw outOfRange(name, least, most);
    }
    return Long.parseLong(digits);
  }

  /** The write concern {@code name}: {@code LOCAL} where it is not there, or null. */
  public WriteConcern writeConcern(String name) {
    if (!body.hasNonNull(name)) {
      return WriteConcern.LOCAL;
    }
    return WriteConcern.of(text(name))
        .orElseThrow(() -> badRequest("'" + name + "' has to be local, one, majority or all"));
  }

  /** The whole number {@code name}, or {@code otherwise} where it is not there. */
  public long number(String name, long otherwise, long least, long most) {
    JsonNode number = body.path(name);
    if (number.isMissingNode()) {
      return otherwise;
    }
    boolean isLong = number.isIntegralNumber() && number.canConvertToLong();
    if (!isLong || number.longValue(0) < least || number.longValue(0) > most) {
      throw outOfRange(name, least, most);
    }
    return number.longValue(0);
  }

  private static KmsException outOfRange(String name, long least, long most) {
    return badRequest("'" + name + "' has to be a whole number from " + least + " to " + most);
  }

  /**
   * The bytes {@code name}, sent as padded Base64 of the standard alphabet.
   *
   * @throws KmsException TOO_LARGE where they are more than {@code most}, which {@code setting}
   *     sets; nothing is decoded then
   */
  public byte[] bytes(String name, int most, String setting) {
    String base64 = text(name);
    if (base64.length() % 4 != 0) {
      throw notBase64(name);
    }
    long length =
        base64.length() / 4 * 3L - (base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0);
    if (length > most) {
      throw new KmsException(Kind.TOO_LARGE, "'" + name + "' is over " + setting + ", " + most);
    }
    return Parsing.attempt(() -> Base64.getDecoder().decode(base64))
        .orElseThrow(() -> notBase64(name));
  }

  private static KmsException notBase64(String name) {
    return badRequest("'" + name + "' has to be Base64 of the standard alphabet, padded");
  }
}
