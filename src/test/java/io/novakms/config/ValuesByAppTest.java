package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.AppId;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValuesByAppTest {
  private static final String SETTING = "KMS_APP_STORAGE_EXCEPTIONS";

  @ParameterizedTest
  @ValueSource(strings = {"7=1024,9=5", " 7 = 1KiB , 9 = 5 ,", "\"7:1024,9:5\" # large apps"})
  void listIsReadAsPeopleTypeIt(String typed) {
    assertThat(TestConfigs.load(SETTING, typed).apps().storageExceptions())
        .isEqualTo(Map.of(AppId.of(7), 1024L, AppId.of(9), 5L));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "1024|does not have the form APP_ID=LIMIT",
        "7=1;8=2|does not have the form APP_ID=LIMIT",
        "shop=1024|'shop' is not an app's id",
        "0=1024|'0' is not an app's id",
        "7=0|'0' is not an allowed limit",
        "7=1,8=|entry 2 of 2 is wrong",
        "7=1,07=2|app 7 is listed twice"
      })
  void mistakeIsNamed(String typed, String cause) {
    assertThatThrownBy(() -> TestConfigs.load(SETTING, typed))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(SETTING, cause);
  }
}
