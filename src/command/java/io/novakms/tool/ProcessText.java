package io.novakms.tool;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Checks the text that Java decoded for this process. Java replaces bytes that it can't decode with
 * U+FFFD, so that different names would select the same key.
 */
public final class ProcessText {
  private static final char REPLACEMENT = 0xfffd;
  private static final String OWN_VARIABLES = "(NOVA_(?!KMS_SAVED_)|KMS_).*|NODE_URL";

  private ProcessText() {}

  /** Returns whether Java decodes arguments, variables and file names as UTF-8. */
  public static boolean isUtf8() {
    return "UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding"));
  }

  /**
   * Checks the arguments, this project's variables and the working directory.
   *
   * @throws ToolException if bytes of one of them were lost
   */
  public static void requireIntact(String[] arguments) {
    for (int i = 0; i < arguments.length; i++) {
      if (isDamaged(arguments[i]) && !wasGiven(arguments[i], "cmdline")) {
        throw lost("Argument " + (i + 1));
      }
    }
    for (Map.Entry<String, String> variable : System.getenv().entrySet()) {
      if (variable.getKey().matches(OWN_VARIABLES)
          && isDamaged(variable.getValue())
          && !wasGiven(variable.getKey() + "=" + variable.getValue(), "environ")) {
        throw lost(variable.getKey());
      }
    }
    requireIntact(System.getProperty("user.dir"), "The name of the working directory");
  }

  /**
   * Returns {@code text}, which the message calls {@code what}.
   *
   * @throws ToolException if bytes of it were lost
   */
  public static String requireIntact(String text, String what) {
    if (isDamaged(text)) {
      throw lost(what);
    }
    return text;
  }

  /**
   * Returns the entries of {@code /proc/self/NAME}, with one character for each byte.
   *
   * @throws IOException on any system but Linux
   */
  public static List<String> undecoded(String name) throws IOException {
    String all = Files.readString(Path.of("/proc/self", name), StandardCharsets.ISO_8859_1);
    List<String> entries = List.of(all.split("\0", -1));
    return entries.subList(0, entries.size() - 1);
  }

  private static boolean isDamaged(String text) {
    return text.indexOf(REPLACEMENT) >= 0;
  }

  /** A user may really pass U+FFFD, to reach a key that an earlier release derived from it. */
  private static boolean wasGiven(String text, String source) {
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
    try {
      return undecoded(source).contains(StandardCharsets.ISO_8859_1.decode(bytes).toString());
    } catch (IOException e) {
      return false;
    }
  }

  private static ToolException lost(String what) {
    String remedy =
        isUtf8()
            ? " is not valid UTF-8. Convert it, or set the terminal to UTF-8"
            : " can't be read in this locale. Set LC_ALL to a UTF-8 locale that 'locale -a' lists";
    return new ToolException(what + remedy + ". Nothing was done");
  }
}
