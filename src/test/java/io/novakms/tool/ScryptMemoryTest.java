package io.novakms.tool;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ScryptMemoryTest {
  private static final Path WALLET = Path.of("wallet.json");

  @Test
  void refusesWorkThatCannotFitBeforeItStarts() {
    assertThatThrownBy(() -> new ScryptMemory(1 << 30, 8).spendOn(WALLET, () -> fail("started")))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("wallet.json needs 1048576 MiB");
  }

  @Test
  void namesTheMemoryIfTheHeapRunsOut() {
    ScryptMemory.Work<Void> work =
        () -> {
          throw new OutOfMemoryError();
        };

    assertThatThrownBy(() -> new ScryptMemory(1 << 17, 8).spendOn(WALLET, work))
        .isInstanceOf(ToolException.class)
        .hasMessageContainingAll("needs 128 MiB", "-Xmx192m");
  }
}
