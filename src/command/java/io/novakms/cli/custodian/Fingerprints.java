package io.novakms.cli.custodian;

import io.novakms.model.Custodian;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Shows the fingerprints of the keys that custodians have sent, before any node uses them. */
final class Fingerprints {
  private static final int MAX_BYTES = 1 << 20;

  /** A key has no equals sign, so a wrapped one continues until a line that has one. */
  private static final Pattern BETWEEN_ENTRIES = Pattern.compile(",|\\R(?=.*=)");

  private Fingerprints() {}

  /** Reads entries that are separated by lines or commas, and shows one line for each. */
  static void show(Path file, Report report) {
    String text =
        ToolFiles.readText(file, MAX_BYTES, "a list of custodians")
            .replaceAll("(?m)^\\h*#.*$|^[>\\h]+", "")
            .replaceFirst("^\\s*KMS_CUSTODIANS=", "")
            .replaceAll("[\"']", "");
    List<String> entries =
        Stream.of(BETWEEN_ENTRIES.split(text)).filter(entry -> !entry.isBlank()).toList();
    if (entries.isEmpty()) {
      throw new ToolException(file + " must contain the lines that 'custodian new-key' printed");
    }
    for (int i = 0; i < entries.size(); i++) {
      try {
        Custodian custodian = Custodian.parse(entries.get(i));
        report.line("key " + (i + 1), custodian.name() + " " + describe(custodian));
      } catch (IllegalArgumentException e) {
        throw new ToolException(
            "entry %s of %s is not a complete line of 'custodian new-key': have it sent again"
                .formatted(i + 1, file));
      }
    }
  }

  /** Returns the fingerprint, and a remark if the key is a former one. */
  static String describe(Custodian custodian) {
    return custodian.fingerprint() + (custodian.hybridKey().isEmpty() ? " (P-384 only)" : "");
  }
}
