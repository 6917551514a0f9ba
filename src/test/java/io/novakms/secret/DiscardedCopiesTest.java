package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.testing.Jvm;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows that temporary copies of secrets are wiped. {@link DiscardedCopies} runs in a JVM that
 * never collects garbage, so its heap dump has every array that it allocated. PIT's mutants do not
 * reach that JVM.
 */
@Tag("ci")
class DiscardedCopiesTest {
  private static final List<String> OPTIONS =
      List.of(
          "-XX:+UnlockExperimentalVMOptions",
          "-XX:-UseSerialGC",
          "-XX:+UseEpsilonGC",
          "-Xlog:disable",
          "-Xmx768m",
          "-Dkeystore.pkcs12.keyPbeIterationCount=1",
          "-Dkeystore.pkcs12.macIterationCount=1");

  /** In a heap dump, this code stands between a byte array's length and its content. */
  private static final byte TYPE_BYTE = 8;

  @Test
  void productLeavesNoCopyBeyondThoseOfItsLibraries(@TempDir Path directory) throws Exception {
    Path dump = directory.resolve("heap.hprof");

    String scenarios = Jvm.output(OPTIONS, DiscardedCopies.class, dump);

    Map<String, Integer> copies = countArrays(Files.readAllBytes(dump));
    Map<String, Integer> excess = new HashMap<>();
    for (String line : scenarios.lines().toList()) {
      String[] fields = line.split("\t");
      excess.put(fields[0], copies.getOrDefault(fields[1], 0) - copies.getOrDefault(fields[2], 0));
    }
    excess.values().removeIf(count -> count == 0);
    assertThat(excess).isEqualTo(Map.of(DiscardedCopies.CONTROL, 1));
  }

  /** Counts the byte arrays of one or two generations by their first generation, in hex. */
  private static Map<String, Integer> countArrays(byte[] dump) {
    Map<String, Integer> counts = new HashMap<>();
    ByteBuffer numbers = ByteBuffer.wrap(dump);
    for (int type = Integer.BYTES; type < dump.length - MasterSecret.BYTES; type++) {
      int length = dump[type] == TYPE_BYTE ? numbers.getInt(type - Integer.BYTES) : 0;
      if (length == MasterSecret.BYTES || length == 2 * MasterSecret.BYTES) {
        String first = HexFormat.of().formatHex(dump, type + 1, type + 1 + MasterSecret.BYTES);
        counts.merge(first, 1, Integer::sum);
      }
    }
    return counts;
  }
}
