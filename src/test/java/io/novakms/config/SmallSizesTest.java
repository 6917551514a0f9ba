package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SmallSizesTest {
  @ParameterizedTest
  @CsvSource({
    "KMS_APP_STORAGE_EXCEPTIONS, 2=100",
    "KMS_APP_STORAGE_EXCEPTIONS, '\"7=1GB, 2 : 100 ,9=5MB\"'",
    "MAX_APP_STORAGE_BYTES, 100 # megabytes",
    "MAX_KV_VALUE_SIZE_BYTES, 100"
  })
  void smallLimitWithoutAUnitIsReported(String name, String value) {
    assertThat(TestConfigs.loaded("MAX_KV_VALUE_SIZE_BYTES", "10B", name, value).warnings())
        .singleElement()
        .asString()
        .contains(name, "the limit is 100 bytes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2=100B", "2=100 MB,3=1k", "2=1048576"})
  void limitWithAUnitOrOfAPlausibleSizeIsNotReported(String value) {
    assertThat(TestConfigs.loaded("KMS_APP_STORAGE_EXCEPTIONS", value).warnings()).isEmpty();
  }
}
