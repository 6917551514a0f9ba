package io.novakms.metrics;

import io.novakms.diagnostics.Counts;
import java.util.List;
import java.util.function.Function;

/** Counts requests that ended without their answer, by what the client or this node lacked. */
public final class ExchangeMeters {
  private final Counts<String> causes = new Counts<>(List.of("body", "answer", "memory", "share"));

  ExchangeMeters(Meters meters) {
    String help =
        "Requests that were cut off because the client sent or read too slowly, or"
            + " refused for lack of memory, by cause";
    meters.counters("exchanges.failed", help, "cause", causes, Function.identity());
  }

  /** A body did not arrive in its time. */
  public void bodyWasLate() {
    causes.add("body");
  }

  /** An answer was not taken in its time. */
  public void answerWasLate() {
    causes.add("answer");
  }

  /** There was no memory for a request or its answer. */
  public void noRoom() {
    causes.add("memory");
  }

  /** A client had its share of memory or of requests under way already. */
  public void overShare() {
    causes.add("share");
  }
}
