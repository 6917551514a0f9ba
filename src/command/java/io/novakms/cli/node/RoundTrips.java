package io.novakms.cli.node;

import io.novakms.cli.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;

/** The round-trip times that the members have measured to each other. */
record RoundTrips(List<MemberReport> members) {
  /** Returns an entry for each direction whose time is known. */
  ArrayNode json() {
    ArrayNode all = Output.object().arrayNode();
    for (MemberReport from : members) {
      for (MemberReport to : members) {
        millis(from, to)
            .ifPresent(
                ms -> all.addObject().put("from", from.url()).put("to", to.url()).put("ms", ms));
      }
    }
    return all;
  }

  /** Prints the times, unless none is known. */
  void print(Output output) {
    if (!json().isEmpty()) {
      output.line("Round-trip times in milliseconds:");
      output.table(rows());
      output.line("");
    }
  }

  /** Returns a heading, and a row for each member with a column for each member. */
  List<List<String>> rows() {
    List<String> heading = new ArrayList<>(List.of("FROM"));
    List<List<String>> rows = new ArrayList<>(List.of(heading));
    for (MemberReport from : members) {
      int number = rows.size();
      heading.add("TO " + number);
      List<String> row = new ArrayList<>(List.of(number + " " + from.url()));
      members.forEach(to -> row.add(cell(from, to)));
      rows.add(row);
    }
    return rows;
  }

  private static String cell(MemberReport from, MemberReport to) {
    return from.wallet().equals(to.wallet())
        ? "-"
        : millis(from, to).map(ms -> ms == 0 ? "<1" : ms.toString()).orElse("?");
  }

  private static Optional<Long> millis(MemberReport from, MemberReport to) {
    long reported = from.at("/cluster/round_trip_ms").path(to.wallet().address()).asLong(-1);
    return Optional.of(reported).filter(ms -> ms >= 0);
  }
}
