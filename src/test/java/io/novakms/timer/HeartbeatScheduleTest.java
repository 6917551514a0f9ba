package io.novakms.timer;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.ejb.Schedule;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;

class HeartbeatScheduleTest {
  @Test
  void timerRunsInAZoneThatNeverRepeatsAnHour() throws NoSuchMethodException {
    Schedule schedule =
        HeartbeatTimer.class.getDeclaredMethod("beat").getAnnotation(Schedule.class);

    assertThat(ZoneId.of(schedule.timezone()).getRules().isFixedOffset()).isTrue();
  }
}
