package io.novakms.tool;

import io.novakms.diagnostics.BuildVersion;
import java.io.PrintStream;
import java.util.List;

/** Answers {@code --help} and {@code --version} for the tools in the WAR. */
public final class StandardOptions {
  private StandardOptions() {}

  /** Prints the usage or the version if {@code args} ask for it, and returns whether they did. */
  public static boolean answer(String[] args, String usage, PrintStream out) {
    List<String> words = List.of(args);
    if (words.contains("--help") || words.equals(List.of("-h"))) {
      out.println(usage);
      return true;
    }
    if (words.equals(List.of("--version")) || words.equals(List.of("-V"))) {
      out.println("nova-kms " + BuildVersion.VERSION);
      return true;
    }
    return false;
  }
}
