package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.model.AppId;
import io.novakms.model.Parsing;
import java.util.Map;

/** Reads a setting that gives some apps a value of their own, such as {@code 7=100MB,9=1MB}. */
final class ValuesByApp {
  private ValuesByApp() {}

  /** Returns the type of a list of {@code APP=VALUE} whose values have the type {@code each}. */
  static <T> ValueType<Map<AppId, T>> of(ValueType<T> each) {
    return new ValueType<>(
        "APP_ID=LIMIT, separated by commas; LIMIT: " + each.allowed(),
        text -> TypedText.pairs(text, one -> entry(one, each), "app "));
  }

  private static <T> Map.Entry<AppId, T> entry(String text, ValueType<T> each) {
    String[] parts = text.split("[=:]", -1);
    require(parts.length == 2, "'" + text + "' does not have the form APP_ID=LIMIT");
    AppId app = part(ValueType.SERVED_APP, parts[0], "an app's id");
    return Map.entry(app, part(each, parts[1], "an allowed limit"));
  }

  private static <T> T part(ValueType<T> type, String text, String expected) {
    String cleaned = type.cleaned(text);
    return Parsing.attempt(() -> type.parse(cleaned))
        .orElseThrow(() -> new InvalidValueException("'" + cleaned + "' is not " + expected));
  }
}
