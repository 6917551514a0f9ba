package io.novakms.cli.prompt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.cli.prompt.Answer.Keys;
import io.novakms.cli.prompt.Prompt.Kind;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a user types or pastes. {@code PromptIT} does the same at a real terminal. */
class AnswerTest {
  private static final int LIMIT = 2_000;

  /** In a script of keys, this stands for a pause of one second. */
  private static final char PAUSE = '\uffff';

  private final StringWriter screen = new StringWriter();
  private final Queue<Character> unread = new ArrayDeque<>();

  @ParameterizedTest
  @ValueSource(strings = {"\r", "\n", "\r\n"})
  void markedPasteKeepsAllItsLines(String lineBreak) throws IOException {
    String pem = String.join(lineBreak, "BEGIN", "", "\tbody", "END", "");

    assertThat(ask(Kind.VALUE, pasted(pem) + PAUSE + "\r")).contains("BEGIN\n\n\tbody\nEND\n");
    assertThat(screen).hasToString("? (pasted; press Enter) ");
  }

  @Test
  void lineThatWasCopiedWithItsLineBreakLosesIt() throws IOException {
    assertThat(ask(Kind.PASSWORD, pasted("one\r") + "\r")).contains("one");
    assertThat(ask(Kind.VALUE, "one\r\n\r")).contains("one");
  }

  @ParameterizedTest
  @EnumSource(names = {"VALUE", "PASSWORD", "CONFIRMATION"})
  void unmarkedPasteOfSeveralLinesIsRefusedAndReadToItsEnd(Kind kind) {
    assertRefused(kind, "BEGIN\r\rbody\r" + PAUSE + "END\r", "Nothing was done");
  }

  @Test
  void fileEndsOnlyAtControlD() throws IOException {
    assertThat(ask(Kind.FILE, "a\r" + PAUSE + "x\025b\r\004")).contains("a\nb\n");
    assertThat(ask(Kind.FILE, "a\r")).isEmpty();
    assertThat(screen).hasToString("? ? ");
  }

  @Test
  void passwordOfSeveralLinesIsRefused() {
    assertRefused(Kind.PASSWORD, pasted("one\rtwo") + "\r", "must be one line");
  }

  @Test
  void limitCountsBytesAndNotTheMarks() throws IOException {
    String longest = "x".repeat(LIMIT);

    assertThat(ask(Kind.VALUE, pasted(longest + "\r") + "\r")).contains(longest);
    assertRefused(Kind.VALUE, "\u00e9".repeat(LIMIT / 2) + "x\r", "limit of 2000 bytes");
  }

  @Test
  void pasteBeyondTheLimitIsRefusedWhereverItEnds() {
    for (int length = LIMIT + 1; length < LIMIT + 30; length++) {
      assertRefused(Kind.VALUE, pasted("x".repeat(length)) + "\r", "limit of 2000 bytes");
    }
  }

  @Test
  void keysOfLineEditingWork() throws IOException {
    assertThat(ask(Kind.PASSWORD, "\177no\025one two \027a\ud83d\udd11\177b\r")).contains("one ab");
  }

  @Test
  void valueThatAPromptCannotTakeNamesTheOptionForAFile() {
    assertRefused(Kind.VALUE, "one\rtwo\r", "Use --file, or paste after --file - and press Ctrl-D");
    assertRefused(Kind.VALUE, "a\033[Db\r", "use --file FILE");
    assertRefused(Kind.PASSWORD, "a\033[Db\r", "use --password-file FILE");
  }

  @Test
  void arrowKeyAndInvalidBytesAreRefused() {
    assertRefused(Kind.PASSWORD, "a\033[Db\r", "control character");
    assertRefused(Kind.PASSWORD, "a\ufffd\r", "The typed text");
  }

  @Test
  void inputThatEndsWithoutEnterIsNoAnswer() throws IOException {
    assertThat(ask(Kind.VALUE, "\004")).isEmpty();
    assertThat(ask(Kind.VALUE, "\033[200~half\r")).isEmpty();
  }

  @Test
  void onlyAConfirmationIsShown() throws IOException {
    assertThat(ask(Kind.CONFIRMATION, "yx\177" + pasted("es") + "\r")).contains("yes");
    assertThat(screen).hasToString("? yx\b \bes");
  }

  @Test
  void textBeforeThePromptCountsUnlessTheTerminalMayHaveCutIt() throws IOException {
    assertThat(read(Kind.PASSWORD, "ear" + PAUSE + "ly\r")).contains("early");
    assertThatThrownBy(() -> read(Kind.VALUE, "x".repeat(1_023) + "\n"))
        .hasMessageContaining("Wait for the prompt");
    assertThat(unread).isEmpty();
  }

  private void assertRefused(Kind kind, String keys, String reason) {
    assertThatThrownBy(() -> ask(kind, keys))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining(reason);
    assertThat(unread).isEmpty();
  }

  private static String pasted(String text) {
    return "\033[200~" + text + "\033[201~";
  }

  private Optional<String> ask(Kind kind, String keys) throws IOException {
    return read(kind, PAUSE + keys);
  }

  private Optional<String> read(Kind kind, String keys) throws IOException {
    keys.chars().forEach(key -> unread.add((char) key));
    return new Answer(this::next, new PrintWriter(screen), kind, LIMIT).read("? ");
  }

  private int next(long timeoutMillis) {
    Character key = unread.poll();
    if (key == null) {
      return timeoutMillis == 0 ? Keys.END : Keys.SILENCE;
    }
    if (key != PAUSE) {
      return key;
    }
    return timeoutMillis == 0 || timeoutMillis > 1_000 ? next(timeoutMillis) : Keys.SILENCE;
  }
}
