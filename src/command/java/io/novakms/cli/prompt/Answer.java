package io.novakms.cli.prompt;

import io.novakms.cli.prompt.Prompt.Kind;
import io.novakms.tool.ProcessText;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads one answer from a terminal in raw mode. It refuses an answer only after it has read all of
 * it, because the shell would run any rest as commands.
 */
final class Answer {
  /** The characters that a terminal sends. */
  interface Keys {
    int END = -1;
    int SILENCE = -2;

    /** Returns the next character, {@link #END} or {@link #SILENCE}. 0 waits without a limit. */
    int read(long timeoutMillis) throws IOException;
  }

  private static final String PASTE_START = "\033[200~";
  private static final String PASTE_END = "\033[201~";
  private static final char CTRL_D = 0x04;
  private static final char CTRL_U = 0x15;
  private static final char CTRL_W = 0x17;
  private static final char DELETE = 0x7f;

  /** Text that follows Enter within this time belongs to a paste that was not marked. */
  private static final long PASTE_GAP_MILLIS = 250;

  /** A paste may pause for this long on a slow connection. */
  private static final long PASTE_STALL_MILLIS = 2_000;

  /** Before the prompt, macOS cuts lines at 1,024 bytes, and Linux at 4,096. */
  private static final int MAX_EARLY_BYTES = 1_000;

  private final Keys keys;
  private final PrintWriter screen;
  private final Kind kind;
  private final int maxBytes;
  private final StringBuilder early = new StringBuilder();
  private final StringBuilder text = new StringBuilder();
  private boolean isPasting;
  private boolean isTooLong;
  private int previous;
  private int shown;

  Answer(Keys keys, PrintWriter screen, Kind kind, int maxBytes) {
    this.keys = keys;
    this.screen = screen;
    this.kind = kind;
    this.maxBytes = maxBytes;
  }

  /** Shows {@code question}, and returns the answer as {@link Prompt#ask} describes it. */
  Optional<String> read(String question) throws IOException {
    readEarlyText();
    screen.append(question).flush();
    int key = next(0);
    for (; !ends(key); key = next(0)) {
      accept((char) key);
    }
    if (hasMoreText()) {
      throw refusal(
          kind == Kind.VALUE
              ? "The text has several lines, and this terminal does not mark where a paste ends."
                  + " Use --file, or paste after --file - and press Ctrl-D"
              : "More text followed the answer");
    }
    boolean isComplete = key != Keys.END && (key != CTRL_D || kind == Kind.FILE);
    return isComplete ? Optional.of(checked()) : Optional.empty();
  }

  private void readEarlyText() throws IOException {
    for (int key = keys.read(1); key >= 0; key = keys.read(1)) {
      early.append((char) key);
      if (bytesOf(early.toString()) > MAX_EARLY_BYTES) {
        discardRest();
        throw refusal("Text arrived before the prompt, and may be cut. Wait for the prompt");
      }
    }
  }

  private int next(long timeoutMillis) throws IOException {
    if (early.isEmpty()) {
      return keys.read(timeoutMillis);
    }
    char key = early.charAt(0);
    early.deleteCharAt(0);
    return key;
  }

  private boolean ends(int key) {
    if (key < 0 || isPasting) {
      return key < 0;
    }
    return kind == Kind.FILE ? key == CTRL_D : isLineBreak(key) || key == CTRL_D && text.isEmpty();
  }

  private void accept(char key) {
    boolean endsCrLf = previous == '\r' && key == '\n';
    previous = key;
    if (endsCrLf || !isPasting && edit(key)) {
      return;
    }
    text.append(key == '\r' ? '\n' : key);
    if (removeSuffix(PASTE_START)) {
      isPasting = true;
    } else if (removeSuffix(PASTE_END)) {
      isPasting = false;
      reportPaste();
    } else if (text.length() > maxBytes + 2 * PASTE_END.length()) {
      // The last characters stay, because they may be the start of a mark.
      text.delete(0, text.length() - PASTE_END.length());
      isTooLong = true;
    }
    echo();
  }

  /** Applies the keys of a terminal's own line editing, and returns false for any other key. */
  private boolean edit(char key) {
    int end = text.length();
    switch (key) {
      case DELETE, '\b' -> text.setLength(end == 0 ? 0 : text.offsetByCodePoints(end, -1));
      case CTRL_W -> text.setLength(startOfLastWord());
      case CTRL_U -> text.setLength(kind == Kind.FILE ? text.lastIndexOf("\n") + 1 : 0);
      default -> {
        return false;
      }
    }
    echo();
    return true;
  }

  private int startOfLastWord() {
    String typed = text.toString().stripTrailing();
    return Math.max(typed.lastIndexOf(' '), typed.lastIndexOf('\n')) + 1;
  }

  /** Shows the start of a confirmation, up to a control character such as that of a mark. */
  private void echo() {
    if (kind == Kind.CONFIRMATION) {
      String visible = text.toString().split("[^ -~]", 2)[0];
      int kept = Math.min(shown, visible.length());
      screen.append("\b \b".repeat(shown - kept)).append(visible.substring(kept)).flush();
      shown = visible.length();
    }
  }

  /** A user who has pasted a final line break would otherwise wait for the command. */
  private void reportPaste() {
    if (kind != Kind.FILE && text.indexOf("\n") >= 0) {
      screen.append("(pasted; press Enter) ").flush();
    }
  }

  private boolean removeSuffix(String mark) {
    int start = text.length() - mark.length();
    boolean isThere = start >= 0 && text.indexOf(mark, start) == start;
    if (isThere) {
      text.setLength(start);
    }
    return isThere;
  }

  /** Returns whether more than line breaks follow at once, and discards all of that. */
  private boolean hasMoreText() throws IOException {
    int key = next(PASTE_GAP_MILLIS);
    while (isLineBreak(key)) {
      key = next(PASTE_GAP_MILLIS);
    }
    if (key < 0 || key == CTRL_D) {
      return false;
    }
    discardRest();
    return true;
  }

  private void discardRest() throws IOException {
    int key;
    do {
      key = keys.read(PASTE_STALL_MILLIS);
    } while (key >= 0);
  }

  private String checked() {
    String all = text.toString();
    // A line that was copied with its line break is still one line.
    String answer = kind != Kind.FILE && all.matches("[^\n]*+\n*+") ? all.replace("\n", "") : all;
    if (isTooLong || bytesOf(answer) > maxBytes) {
      throw refusal("The text is longer than the limit of " + maxBytes + " bytes");
    }
    if (answer.contains("\n") && (kind == Kind.PASSWORD || kind == Kind.CONFIRMATION)) {
      throw refusal("The answer must be one line, but several were pasted");
    }
    if (answer.chars().anyMatch(c -> c < ' ' && c != '\t' && c != '\n')) {
      String otherwise =
          switch (kind) {
            case CONFIRMATION -> "";
            case PASSWORD -> ", or use --password-file FILE";
            case VALUE, FILE -> ", or use --file FILE";
          };
      throw refusal(
          "The text has a control character, as from an arrow key. Enter it again" + otherwise);
    }
    return ProcessText.requireIntact(answer, "The typed text");
  }

  private static boolean isLineBreak(int key) {
    return key == '\r' || key == '\n';
  }

  private static int bytesOf(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static ToolException refusal(String reason) {
    return new ToolException(reason + ". Nothing was done");
  }
}
