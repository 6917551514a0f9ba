package io.novakms.conformance;

import io.novakms.conformance.Kit.Outcome;
import io.novakms.conformance.Kit.Verdict;
import java.io.PrintStream;
import java.util.List;

/** Prints the table of what a client got right, line by line as it is known. */
final class Report {
  private static final int TITLE = 62;

  private final PrintStream out;
  private String group = "";

  Report(PrintStream out) {
    this.out = out;
  }

  /** Prints the line of one scene; where the client got it wrong, what it did and what is right. */
  void add(Verdict verdict) {
    Scene scene = verdict.scene();
    if (!scene.group().equals(group)) {
      group = scene.group();
      out.println();
      out.println(group);
    }
    String name = scene.title() + (scene.must() ? "" : " (should)");
    out.println("  " + name + " " + ".".repeat(Math.max(2, TITLE - name.length())) + word(verdict));
    if (verdict.outcome() == Outcome.WRONG) {
      out.println("      What happened: " + verdict.complaint() + ".");
      out.println("      What is right: " + scene.lesson());
    }
  }

  private static String word(Verdict verdict) {
    return switch (verdict.outcome()) {
      case RIGHT -> " right";
      case WRONG -> " WRONG";
      case LEFT_OUT -> " left out: the client does not support this";
    };
  }

  /** Prints how many were right. */
  void end(List<Verdict> verdicts) {
    out.println();
    out.printf(
        "%d right, %d wrong, %d left out. %s%n",
        count(verdicts, Outcome.RIGHT),
        count(verdicts, Outcome.WRONG),
        count(verdicts, Outcome.LEFT_OUT),
        verdicts.stream().anyMatch(Verdict::isFatal)
            ? "This client does not conform."
            : "This client conforms.");
  }

  private static long count(List<Verdict> verdicts, Outcome outcome) {
    return verdicts.stream().filter(verdict -> verdict.outcome() == outcome).count();
  }
}
