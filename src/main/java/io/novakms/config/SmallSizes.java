package io.novakms.config;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds storage limits that are so small that their unit was probably forgotten. */
final class SmallSizes {
  /** At most four digits without a unit, alone or as the limit in {@code APP_ID=LIMIT}. */
  private static final Pattern SMALL =
      Pattern.compile("(?:^|[=:])[\\s\"']*(\\d{1,4})[\\s\"']*(?:,|$)");

  private SmallSizes() {}

  /** Returns a warning for each such limit. Other sizes have a minimum that reveals the mistake. */
  static List<String> warnings(SettingValues values) {
    return Stream.of(
            Settings.MAX_APP_BYTES,
            Settings.APP_STORAGE_EXCEPTIONS,
            Settings.MAX_STORE_BYTES,
            Settings.MAX_VALUE_BYTES)
        .flatMap(setting -> warnings(setting, values))
        .distinct()
        .toList();
  }

  private static Stream<String> warnings(Setting<?> setting, SettingValues values) {
    return values.raw(setting).stream()
        .flatMap(value -> SMALL.matcher(value.text()).results())
        .map(found -> warning(setting.name(), found.group(1)));
  }

  private static String warning(String name, String number) {
    return "%s: %s has no unit, so the limit is %s bytes. Add KB, MB or GB, or B if you mean bytes"
        .formatted(name, number, number);
  }
}
