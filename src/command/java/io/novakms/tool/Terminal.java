package io.novakms.tool;

import java.io.PrintStream;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The user of a command that changes the registry.
 *
 * @param out receives the results as text
 * @param err receives progress and warnings
 * @param password asks for the password of the key file
 * @param agreement asks whether the user agrees to the changes that were shown
 */
public record Terminal(
    PrintStream out, PrintStream err, Supplier<char[]> password, BooleanSupplier agreement) {
  /** Returns text from another party without control characters, so that it is safe to print. */
  public static String shown(String text) {
    return text.replaceAll("\\p{C}", "?");
  }
}
