package io.novakms.safety;

import io.novakms.node.Finding;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the findings of a check, and the items that it could not check. Not thread-safe. */
public final class Inspection {
  /** Tells the command which rules a node has. */
  public static final long REVISION = 6;

  private final Set<Finding> findings = new LinkedHashSet<>();
  private final List<String> unchecked = new ArrayList<>();

  /** Adds a finding, unless it is already there. */
  public void add(Finding finding) {
    findings.add(finding);
  }

  /** Adds the findings and the unchecked items of {@code other}. */
  public void addAll(Inspection other) {
    findings.addAll(other.findings);
    unchecked.addAll(other.unchecked);
  }

  /** Adds a warning. */
  public void warn(String code, String summary, String consequence, String nextStep) {
    add(Finding.warning(code, summary, consequence, nextStep));
  }

  /** Records an item that a person has to check instead. */
  public void skip(String item) {
    unchecked.add(item);
  }

  /** Returns the findings, critical ones first. */
  public List<Finding> findings() {
    return findings.stream().sorted(Finding.BY_URGENCY).toList();
  }

  /** Returns the items that were not checked. */
  public List<String> unchecked() {
    return List.copyOf(unchecked);
  }
}
