package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.Jvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibrariesTest {
  /** Loads the libraries, uses them, and ends as a process that is killed. */
  static final class Killed {
    private Killed() {}

    /** Prints what it uses. */
    public static void main(String[] args) {
      CryptoProviders crypto = CryptoProviders.available();
      System.out.print(crypto.isSecp256k1Native() + " " + crypto.isProviderNative());
      System.out.flush();
      Runtime.getRuntime().halt(0);
    }
  }

  @Test
  void killedProcessLeavesNoUnpackedLibraryBehind(@TempDir Path temporary)
      throws IOException, InterruptedException {
    String printed = Jvm.output(List.of("-Djava.io.tmpdir=" + temporary), Killed.class);

    assertThat(printed).isEqualTo("true true");
    assertThat(temporary).isEmptyDirectory();
  }
}
