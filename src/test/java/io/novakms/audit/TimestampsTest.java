package io.novakms.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampsTest {
  private static final long SUMMER_TIME = Instant.parse("2027-03-28T01:00:00Z").getEpochSecond();

  @Test
  void utcEqualsTheTextOfAnInstant() {
    Timestamps timestamps = Timestamps.utc();

    assertThat(times())
        .allSatisfy(time -> assertThat(timestamps.format(time)).isEqualTo(time.toString()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTC", "Europe/Berlin", "America/St_Johns"})
  void localTimeEqualsTheOutputOfJavasFormatter(String name) {
    ZoneId zone = ZoneId.of(name);
    Timestamps timestamps = Timestamps.inZone(zone);
    DateTimeFormatter expected =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSZ", Locale.ROOT).withZone(zone);

    assertThat(times())
        .allSatisfy(time -> assertThat(timestamps.format(time)).isEqualTo(expected.format(time)));
  }

  /** Returns readings of a clock that passes a change of the offset, and jumps both ways. */
  private static List<Instant> times() {
    List<Instant> times = new ArrayList<>();
    for (long second : new long[] {0, SUMMER_TIME - 1, SUMMER_TIME, 1L << 40, SUMMER_TIME, -1}) {
      for (int nanos : new int[] {0, 1, 1000, 1_000_000, 100_000_000, 120_030_000, 999_999_999}) {
        times.add(Instant.ofEpochSecond(second, nanos));
      }
    }
    return times;
  }
}
