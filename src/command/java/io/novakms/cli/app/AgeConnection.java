package io.novakms.cli.app;

import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** Exchanges stanzas with age (c2sp.org/age-plugin, "IPC protocol"). */
final class AgeConnection {
  private static final int COLUMNS = 64;
  private static final int MAX_BYTES = 4 << 20;
  private static final String ARROW = "-> ";

  private final InputStream in;
  private final PrintStream out;
  private int bytesRead;

  /** A command or a response. */
  record Stanza(String type, List<String> arguments, byte[] body) {}

  AgeConnection(InputStream in, PrintStream out) {
    this.in = in;
    this.out = out;
  }

  /** Reads age's commands up to {@code done}. */
  List<Stanza> receiveAll() {
    return Stream.generate(this::receive).takeWhile(next -> !next.type().equals("done")).toList();
  }

  /** Sends a command and waits for the response, on which nothing depends. */
  void send(String command, byte[] body) {
    write(command, body);
    receive();
  }

  void finish() {
    write("done", new byte[0]);
  }

  static String encode(byte[] bytes) {
    return Base64.getEncoder().withoutPadding().encodeToString(bytes);
  }

  static byte[] decode(String text) {
    boolean isDecodable = text.matches("[A-Za-z0-9+/]*") && text.length() % 4 != 1;
    byte[] bytes = Base64.getDecoder().decode(isDecodable ? text : "");
    require(encode(bytes).equals(text), "a stanza is not in canonical Base64");
    return bytes;
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new ToolException("The input from age is invalid: " + otherwise);
    }
  }

  private void write(String command, byte[] body) {
    // The last line is shorter than the others, even if that leaves it empty.
    String lines = encode(body).replaceAll(".{" + COLUMNS + "}", "$0\n");
    out.print(ARROW + command + "\n" + lines + "\n");
    out.flush();
  }

  private Stanza receive() {
    String line = line();
    require(line.startsWith(ARROW), "a stanza must begin with an arrow");
    List<String> words = List.of(line.substring(ARROW.length()).split(" ", -1));
    StringBuilder body = new StringBuilder();
    do {
      line = line();
      body.append(line);
    } while (line.length() == COLUMNS);
    return new Stanza(words.get(0), words.subList(1, words.size()), decode(body.toString()));
  }

  private String line() {
    StringBuilder line = new StringBuilder();
    try {
      for (int next = in.read(); next != '\n'; next = in.read()) {
        require(next >= 0, "it ends early");
        require(++bytesRead <= MAX_BYTES, "it exceeds " + MAX_BYTES + " bytes");
        line.append((char) next);
      }
    } catch (IOException e) {
      throw new ToolException("The input from age can't be read");
    }
    return line.toString();
  }
}
