package io.novakms.bench;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DataKey;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.StoredValues;
import io.novakms.disk.FileDisk;
import io.novakms.journal.Journal;
import io.novakms.journal.JournalSetup;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Writes the journal of a stopped node as the node would, which is much faster than requests.
 *
 * @param writer the wallet in the records' clocks
 * @param records the number of records, which are the same for every node
 */
record FilledJournal(MasterSecret secret, AppId app, Wallet writer, int records, int valueBytes) {

  private static final int AT_ONCE = 1000;

  /** Appends the records to the journal of {@code node} in {@code directory}. */
  void writeTo(Path directory, Wallet node) {
    ExecutorService executor = Executors.newFixedThreadPool(2);
    try {
      JournalSetup setup =
          new JournalSetup(
              new FileDisk(directory),
              executor,
              new SecureRandom(),
              Clock.systemUTC(),
              JournalSetup.SEGMENT_BYTES);
      Journal journal = Journal.open(setup, node, secret, change -> {});
      DataKey key = secret.keys().dataKey(app);
      StoredValues values = new StoredValues(CryptoProviders.available());
      for (int from = 0; from < records; from += AT_ONCE) {
        CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
        for (int i = from; i < Math.min(records, from + AT_ONCE); i++) {
          last = journal.append(app, record(i, key, values));
        }
        last.join();
      }
      journal.close().join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      executor.shutdown();
    }
  }

  private DataRecord record(int number, DataKey key, StoredValues values) {
    String name = Samples.key(number);
    byte[] plain = Samples.bytes(valueBytes, number);
    byte[] ciphertext = values.seal(key, plain, name.getBytes(StandardCharsets.UTF_8));
    VectorClock clock = VectorClock.of(Map.of(writer, 1L + number));
    return new DataRecord(name, ciphertext, clock, Samples.PAST_MS, 0);
  }
}
