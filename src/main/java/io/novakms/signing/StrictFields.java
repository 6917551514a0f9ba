package io.novakms.signing;

import io.novakms.model.KmsException;
import java.util.Collection;
import java.util.Optional;
import java.util.function.BiFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields of a JSON object in which nothing is ignored. Every method throws a {@link
 * KmsException} of kind BAD_REQUEST that names the field where it is not as it has to be.
 */
public final class StrictFields {
  private static final int SHOWN_CHARS = 100;

  private final String path;
  private final JsonNode object;

  /**
   * The fields of {@code object}.
   *
   * @param path where it stands in the request, for messages
   */
  public StrictFields(String path, JsonNode object) {
    if (!object.isObject()) {
      throw refused(path, "has to be a JSON object");
    }
    this.path = path;
    this.object = object;
  }

  /** Returns a shallow copy of an object without its null members, and any other value as is. */
  static JsonNode withoutNulls(JsonNode json) {
    return json instanceof ObjectNode object
        ? object.objectNode().setAll(object).removeNulls()
        : json;
  }

  /** Checks that there are no fields but {@code known}. */
  public StrictFields only(Collection<String> known) {
    for (String name : object.propertyNames()) {
      if (!known.contains(name)) {
        throw refused(path(name), "is not a known field; allowed: " + String.join(", ", known));
      }
    }
    return this;
  }

  public boolean has(String name) {
    return object.has(name);
  }

  /** The field {@code name}, which has to be there. */
  public JsonNode get(String name) {
    JsonNode value = object.get(name);
    if (value == null) {
      throw refused(path(name), "is missing");
    }
    return value;
  }

  /**
   * Returns what {@code reader} makes of the path and the value of {@code name}, if it is there.
   */
  public <T> Optional<T> optional(String name, BiFunction<String, JsonNode, T> reader) {
    return has(name) ? Optional.of(reader.apply(path(name), get(name))) : Optional.empty();
  }

  /** The text {@code name}, which has to be there. */
  public String text(String name) {
    String text = get(name).stringValue(null);
    if (text == null) {
      throw refused(path(name), "has to be a string");
    }
    return text;
  }

  /** Where the field {@code name} stands in the request. */
  public String path(String name) {
    return path + "." + name;
  }

  /** A refusal that names what stands at {@code path}, which a caller may have made up. */
  public static KmsException refused(String path, String why) {
    String shown = path.length() > SHOWN_CHARS ? path.substring(0, SHOWN_CHARS) + "…" : path;
    return KmsException.badRequest("'" + shown + "' " + why);
  }
}
