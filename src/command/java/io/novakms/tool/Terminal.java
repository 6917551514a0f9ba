package io.novakms.tool;

import java.io.PrintStream;

/** How a tool talks to whoever runs it. */
public interface Terminal {
  /** For what is asked for. */
  PrintStream out();

  /** For why it was not done. */
  PrintStream err();

  /** Reports what a long operation is waiting for. */
  void progress(String text);

  /** The password of the key file. */
  char[] password();

  /** A password for a new key file. */
  char[] newPassword();

  /** Whether whoever runs it agrees to what was shown. */
  boolean agrees();

  /** What others wrote, as it may be shown: without control characters. */
  static String shown(String text) {
    return text.replaceAll("\\p{C}", "?");
  }
}
