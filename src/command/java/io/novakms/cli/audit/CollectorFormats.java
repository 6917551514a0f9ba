package io.novakms.cli.audit;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Recovers a process's lines from the formats that escape or split them: the kubelet's files (the
 * CRI log format), Docker's {@code json-file}, and the JSON outputs of {@code journalctl}.
 */
final class CollectorFormats {
  private static final Pattern KUBELET =
      Pattern.compile("(?s)\\d{4}-\\S+ (stdout|stderr) ([PF])\\S*(?: (.*?))?\r?");

  /** The outputs {@code json-seq} and {@code json-sse} put a mark before the object. */
  private static final Pattern OBJECT =
      Pattern.compile("(?s)(?:\\x1e|data: )?(\\{\"(?!time\":\"[^\"]*\",\"seq).*})\\s*");

  private static final Pattern PRETTY = Pattern.compile("(?s)\\s+(\"MESSAGE\" : \".*\"),?\\s*");

  private final Consumer<String> lines;
  private final Map<String, StringBuilder> partialLines = new TreeMap<>();

  CollectorFormats(Consumer<String> lines) {
    this.lines = lines;
  }

  /** Takes one line of a file, and returns false if it has none of these formats. */
  boolean accept(String line) {
    Matcher kubelet = KUBELET.matcher(line);
    if (kubelet.matches()) {
      String part = kubelet.group(3) == null ? "" : kubelet.group(3);
      append(kubelet.group(1), part, kubelet.group(2).equals("F"));
      return true;
    }
    Matcher object = OBJECT.matcher(line);
    if (object.matches()) {
      return acceptJson(object.group(1));
    }
    Matcher pretty = PRETTY.matcher(line);
    return pretty.matches() && acceptJson("{" + pretty.group(1) + "}");
  }

  /** Passes on the lines that the end of the file has cut off. */
  void finish() {
    partialLines.values().stream().map(StringBuilder::toString).forEach(lines);
  }

  private boolean acceptJson(String json) {
    JsonNode entry;
    try {
      entry = StrictJson.value(json);
    } catch (KmsException e) {
      return false;
    }
    String ofDocker = entry.path("log").stringValue(null);
    String ofJournal = entry.path("MESSAGE").stringValue(null);
    if (ofDocker != null) {
      String stream = entry.path("stream").asString("").equals("stdout") ? "stdout" : "stderr";
      append(stream, ofDocker, ofDocker.endsWith("\n"));
    } else if (ofJournal != null) {
      lines.accept(ofJournal);
    }
    return ofDocker != null || ofJournal != null;
  }

  /** Joins the parts of a line, because a later part can begin with any text that an app chose. */
  private void append(String stream, String part, boolean isLast) {
    StringBuilder line = partialLines.computeIfAbsent(stream, any -> new StringBuilder());
    line.append(part, 0, Math.min(part.length(), LineReader.MAX_LINE_CHARS - line.length()));
    if (isLast) {
      lines.accept(partialLines.remove(stream).toString());
    }
  }
}
