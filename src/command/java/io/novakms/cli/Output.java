package io.novakms.cli;

import io.novakms.tool.Terminal;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prints results on standard output and progress on standard error. With {@code --json}, standard
 * output gets one JSON document on one line and nothing else. Text output never contains control
 * characters that a node or an app supplied.
 */
public record Output(Shell shell, boolean isJson) {
  private static final String GAP = "  ";

  /** Returns an empty JSON object for a result. */
  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Returns the line {@code heading}, and below it the indented {@code items}. */
  public static List<String> listing(String heading, List<String> items) {
    return Stream.concat(Stream.of(heading), items.stream().map(item -> GAP + item)).toList();
  }

  /** Prints {@code json} if {@code --json} was given, and runs {@code text} otherwise. */
  public void result(JsonNode json, Runnable text) {
    if (isJson) {
      verbatim(json + "\n");
    } else {
      text.run();
    }
  }

  /** Prints {@code json}, or as text one line. */
  public void result(JsonNode json, String text) {
    result(json, () -> line(text));
  }

  /** Prints {@code json}, or as text {@code lines}. */
  public void result(JsonNode json, List<String> lines) {
    result(json, () -> lines.forEach(this::line));
  }

  /** Prints {@code json}, or as text one aligned line for each of its fields. */
  public void result(ObjectNode json) {
    List<List<String>> rows = new ArrayList<>();
    json.properties().forEach(field -> rows.add(List.of(field.getKey(), text(field.getValue()))));
    result(json, () -> table(rows));
  }

  /** Returns the stream for text that is printed as a command runs, even with {@code --json}. */
  public PrintStream report() {
    return isJson ? shell.err() : shell.out();
  }

  /** Prints one line of text. */
  public void line(String text) {
    shell.out().println(Terminal.shown(text));
  }

  /** Prints {@code rows} in aligned columns. A heading is simply the first row. */
  public void table(List<List<String>> rows) {
    aligned(rows).forEach(this::line);
  }

  /** Returns the lines of a {@link #table}, in a list to which more can be added. */
  public static List<String> aligned(List<List<String>> rows) {
    int[] widths = new int[rows.stream().mapToInt(List::size).max().orElse(0)];
    for (List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length())).append(GAP);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }

  /** Writes {@code bytes} to standard output unchanged. */
  public void bytes(byte[] bytes) {
    shell.out().writeBytes(bytes);
    shell.out().flush();
  }

  /** Writes {@code text} to standard output unchanged, in UTF-8 and in one piece. */
  public void verbatim(String text) {
    bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Reports progress or a warning on standard error, with or without {@code --json}. */
  public void progress(String text) {
    shell.err().println(Terminal.shown(text));
  }

  private static String text(JsonNode value) {
    return value.isValueNode() ? value.asString("") : value.toString();
  }
}
