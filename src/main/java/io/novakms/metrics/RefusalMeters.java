package io.novakms.metrics;

import io.novakms.auth.CallerKind;
import io.novakms.auth.Refusal;
import io.novakms.diagnostics.Counts;
import java.util.EnumMap;
import java.util.Map;

/** Counts rejected requests, by kind of caller and reason. */
public final class RefusalMeters {
  private final Map<CallerKind, Counts<Refusal>> counts = new EnumMap<>(CallerKind.class);

  RefusalMeters(Meters meters) {
    String help = "Refused requests, by the check that failed";
    for (CallerKind kind : CallerKind.values()) {
      String[] tags = {"caller", Meters.word(kind)};
      counts.put(kind, meters.counts("refusals", help, "reason", Refusal.values(), tags));
    }
  }

  /** A request of a caller of {@code kind} was rejected. */
  public void count(CallerKind kind, Refusal why) {
    counts.get(kind).add(why);
  }
}
