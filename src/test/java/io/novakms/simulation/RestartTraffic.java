package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StoredValues;
import io.novakms.model.AppId;
import io.novakms.model.WriteConcern;
import io.novakms.peer.PeerHttp;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.TestStores;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Counts the bytes of all {@code /sync} requests and responses that the restart of one member
 * causes. The node is down for a minute, and its snapshot takes longer than a tick.
 */
final class RestartTraffic implements AutoCloseable {
  private static final AppId APP = AppId.of(2);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration SLOW_PAGE = Duration.ofSeconds(2);
  private static final int RECORDS = 1_000;

  /** Large enough that the store outweighs the few dozen messages that record the crash. */
  private static final int VALUE_BYTES = 2_000;

  private static final int PAGE_RECORDS = 100;

  private final DataCalls calls;
  private final QuietNodes nodes;
  private final Machine restarted;
  private long bytes;

  RestartTraffic(int members, boolean hasJournals) {
    Map<String, String> settings = new HashMap<>();
    settings.put("SYNC_BATCH_SIZE", Integer.toString(PAGE_RECORDS));
    if (!hasJournals) {
      settings.putAll(NO_JOURNAL);
    }
    calls = new DataCalls(3, members, settings);
    nodes = calls.nodes;
    restarted = calls.node(members - 1);
    nodes.machines().forEach(machine -> nodes.network().intercept(machine, new Meter(machine)));
  }

  /**
   * Fills the store, restarts a member while an app writes, and returns the traffic as a multiple
   * of that of pushing the store to one member. The traffic of as long a time without a restart is
   * deducted.
   */
  double copies() {
    calls.awaitWell();
    nodes.pass(MINUTE);
    long copy = bytesOf(this::fill) / (nodes.machines().size() - 1);
    long usual = bytesOf(this::writeForTwoMinutes);
    restarted.kill();
    nodes.pass(MINUTE);
    restarted.start();
    long moved = bytesOf(this::writeForTwoMinutes) - usual;

    // Values travel in Base64, beside their keys and clocks.
    assertThat(copy).isBetween((long) RECORDS * VALUE_BYTES, 2L * RECORDS * VALUE_BYTES);
    assertThat(restarted.isOpen()).isTrue();
    for (Machine machine : nodes.machines()) {
      assertThat(machine.node().push().lacking()).isEmpty();
      assertThat(History.contents(machine)).isEqualTo(History.contents(restarted));
    }
    return (double) moved / copy;
  }

  private long bytesOf(Runnable work) {
    long before = bytes;
    work.run();
    return bytes - before;
  }

  private void fill() {
    Machine first = calls.node(0);
    StoredValues values = new StoredValues(CryptoProviders.available());
    VerifiedSecret secret = first.offeredSecret().orElseThrow();
    byte[] sealed = values.seal(secret.keys().dataKey(APP), new byte[VALUE_BYTES], new byte[1]);
    nodes.within(
        first.process(),
        () -> {
          for (int i = 0; i < RECORDS; i++) {
            TestStores.put(first.node().store(), APP, "key-" + i, sealed, 0);
          }
          return first.node().push().flush(WriteConcern.ALL, Long.MAX_VALUE, MINUTE);
        });
  }

  private void writeForTwoMinutes() {
    for (int i = 0; i < 24; i++) {
      DataCalls.ok(calls.send(i % 2, DataCalls.value("live-" + i, "v")));
      nodes.pass(Duration.ofSeconds(5));
    }
  }

  @Override
  public void close() {
    calls.close();
  }

  /** Counts a machine's traffic, and delays the pages that it returns. */
  private final class Meter implements Network.Front {
    private final Machine machine;

    Meter(Machine machine) {
      this.machine = machine;
    }

    @Override
    public void answer(String from, PeerHttp.Request request, Consumer<PeerHttp.Answer> answer) {
      machine.answer(
          from,
          request,
          response -> {
            if (request.url().getPath().equals("/sync")) {
              bytes += request.body().orElseThrow().length + response.body().length;
            }
            boolean isPage =
                response.body().length > PAGE_RECORDS * VALUE_BYTES && !restarted.isOpen();
            machine
                .process()
                .after(isPage ? SLOW_PAGE : Duration.ZERO, () -> answer.accept(response));
          });
    }
  }
}
