package io.novakms.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.Jvm;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In a JVM of its own, with the collector and the regions that Java chooses for small heaps. */
class LongValuesTest {
  /** Room for more values than the heap has regions. */
  private static final int STORE = 112 << 20;

  @Test
  void longValuesTakeNoMoreOfTheHeapThanTheyCount() throws IOException, InterruptedException {
    List<String> heap = List.of("-Xmx144m", "-XX:+UseG1GC", "-XX:G1HeapRegionSize=1m");

    String printed = Jvm.output(heap, LongValues.class, STORE);

    assertThat(Integer.parseInt(printed)).isEqualTo(STORE / 530_300);
  }
}
