package io.novakms.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that thousands of reads and writes of one key are linearizable, if each write has a value
 * of its own. The operations on a value span a zone, from the first response to the last call. A
 * value must be current throughout its zone if the response comes first, and otherwise at some
 * moment in it (Gibbons and Korach, "Testing shared memories", 1997).
 */
final class ValueZones {
  private final Map<String, Zone> zones = new HashMap<>();

  private record Zone(String value, long firstResponse, long lastCall) {
    boolean isForward() {
      return firstResponse < lastCall;
    }
  }

  /** Adds a write or a read of {@code value}. A failed write has no response: pass the maximum. */
  void add(String value, long called, long answered) {
    zones.merge(
        value,
        new Zone(value, answered, called),
        (a, b) ->
            new Zone(
                value,
                Math.min(a.firstResponse(), b.firstResponse()),
                Math.max(a.lastCall(), b.lastCall())));
  }

  /** Returns two values that no order explains, if there are any. */
  Optional<String> conflict() {
    List<Zone> forward = new ArrayList<>(zones.values().stream().filter(Zone::isForward).toList());
    forward.sort(Comparator.comparingLong(Zone::firstResponse));
    for (int i = 0; i < forward.size(); i++) {
      Zone zone = forward.get(i);
      if (i > 0 && zone.firstResponse() < forward.get(i - 1).lastCall()) {
        return Optional.of(zone + " overlaps " + forward.get(i - 1));
      }
      for (Zone other : zones.values()) {
        if (!other.isForward()
            && zone.firstResponse() < other.lastCall()
            && other.firstResponse() < zone.lastCall()) {
          return Optional.of(other + " lies within " + zone);
        }
      }
    }
    return Optional.empty();
  }
}
