package io.novakms.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallerListTest {
  @Test
  void pagesHoldNoMoreThanEarlierReleasesAccept() {
    Map<Wallet, Duration> all = new LinkedHashMap<>();
    for (int i = 1; i <= 501; i++) {
      all.put(Wallet.parse("0x%040x".formatted(i)), Duration.ofMillis(i));
    }

    CallerList first = CallerList.of(CallerList.page(all, 0).request());
    CallerList second = CallerList.of(CallerList.page(all, 1).response());

    assertThat(first.idleTimes()).hasSize(500);
    assertThat(first.hasMore()).hasValue(true);
    assertThat(second.idleTimes().values()).containsExactly(Duration.ofMillis(501));
    assertThat(second.page()).isOne();
    assertThat(second.hasMore()).hasValue(false);
  }

  @Test
  void listOfAnEarlierReleaseIsTheOnlyPage() {
    CallerList list = CallerList.of(StrictJson.object("{\"idle_ms\": {}}"));

    assertThat(list.page()).isZero();
    assertThat(list.hasMore()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "20", "0.5", "null"})
  void pageThatCannotExistIsRefused(String page) {
    String json = "{\"idle_ms\": {}, \"page\": " + page + "}";

    assertThatExceptionOfType(KmsException.class)
        .isThrownBy(() -> CallerList.of(StrictJson.object(json)))
        .withMessageContaining("from 0 to 19");
  }
}
