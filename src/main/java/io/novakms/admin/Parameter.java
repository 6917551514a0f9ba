package io.novakms.admin;

import io.novakms.model.KmsException;
import java.util.Optional;
import java.util.function.Function;
import javax.management.openmbean.OpenMBeanParameterInfo;
import javax.management.openmbean.OpenMBeanParameterInfoSupport;
import javax.management.openmbean.SimpleType;
import tools.jackson.databind.JsonNode;

/**
 * A parameter of an {@link AdminOperation}.
 *
 * @param name its name in JMX; the field of a JSON request has the same name in snake case
 * @param isOptional whether a JSON request may omit it
 */
record Parameter<T>(String name, String description, Type<T> type, boolean isOptional) {
  static final Parameter<String> PEER =
      text("wallet", "The wallet of the other node: 0x and 40 hex digits");
  static final Parameter<String> MEMBERS =
      text(
          "wallets",
          "The wallets of the members, separated by commas; 'awaited' for all that"
              + " this node waits for; or 'self' to accept the loss of its own journal");
  static final Parameter<Integer> SECONDS =
      number("seconds", "The time limit in seconds, from 0 to 300");
  static final Parameter<String> SECRET_HASH =
      text("hash", "The secret's hash, or 'new' to allow generating a secret");
  static final Parameter<String> PREPARED_HASH =
      text("hash", "The hash that prepareRotation returned");
  static final Parameter<Integer> KEEP =
      number("keep", "How many complete backups to keep, at least 1");
  static final Parameter<String> FILE = text("file", "The name of the file in KMS_DATA_DIR");
  static final Parameter<Boolean> OLDER =
      flag("olderGeneration", "Whether to accept a backup from before a rotation");
  static final Parameter<String> APP = text("app", "The app's id in the registry");
  static final Parameter<String> CREATED_AT =
      text("createdAt", "The time of creation that checkApp returned for the present app");
  static final Parameter<String> SUBJECT =
      text("subject", "As the refusal names it: the instance's wallet, version-ID, or app");
  static final Parameter<String> NAME = text("name", "The NAME in the keys of the copies");
  static final Parameter<String> PREFIX =
      new Parameter<>(
          "prefix", "Only keys that start with this are copied; may be empty", Type.TEXT, true);
  static final Parameter<Boolean> DRY_RUN =
      flag("dryRun", "Whether to count the values without copying them");

  /**
   * The type of a parameter in Java, JMX and JSON.
   *
   * @param ofJson returns the value of a field, or null if the field has another type
   * @param blank the value of an omitted field, and of the null that a console sends for an empty
   *     input
   */
  record Type<T>(
      Class<T> javaType,
      SimpleType<T> openType,
      String words,
      Function<JsonNode, T> ofJson,
      Optional<T> blank) {
    static final Type<String> TEXT =
        new Type<>(
            String.class,
            SimpleType.STRING,
            "a string",
            value -> value.stringValue(null),
            Optional.of(""));
    static final Type<Integer> NUMBER =
        new Type<>(
            Integer.class,
            SimpleType.INTEGER,
            "a whole number",
            field -> field.isInt() ? field.intValue(0) : null,
            Optional.empty());
    static final Type<Boolean> FLAG =
        new Type<>(
            Boolean.class,
            SimpleType.BOOLEAN,
            "true or false",
            field -> field.isBoolean() ? field.booleanValue(false) : null,
            Optional.of(false));
  }

  /**
   * Returns the argument in {@code request}; throws BAD_REQUEST if it is missing or has another
   * type.
   */
  T ofJson(JsonNode request) {
    String field = OpenJson.snakeCase(name);
    return (isOptional && !request.has(field)
            ? type.blank()
            : Optional.of(request.path(field)).map(type.ofJson()))
        .orElseThrow(() -> KmsException.badRequest(requirement(field)));
  }

  /** Returns {@code argument}, which is null or of this parameter's type, as a value. */
  T valueOf(Object argument) {
    return Optional.ofNullable(type.javaType().cast(argument))
        .or(type::blank)
        .orElseThrow(() -> new UnfitArgument(requirement(name)));
  }

  OpenMBeanParameterInfo info() {
    return new OpenMBeanParameterInfoSupport(name, description, type.openType());
  }

  private String requirement(String shownName) {
    return "'" + shownName + "' must be " + type.words();
  }

  private static Parameter<String> text(String name, String description) {
    return new Parameter<>(name, description, Type.TEXT, false);
  }

  private static Parameter<Integer> number(String name, String description) {
    return new Parameter<>(name, description, Type.NUMBER, false);
  }

  private static Parameter<Boolean> flag(String name, String description) {
    return new Parameter<>(name, description, Type.FLAG, true);
  }
}
