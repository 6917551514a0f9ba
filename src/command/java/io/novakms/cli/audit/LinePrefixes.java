package io.novakms.cli.audit;

import java.util.regex.Pattern;

/**
 * The texts that servers and collectors put before an event. Each is anchored at the start of the
 * line and has a fixed number of words, so no part of another message can pass for one.
 */
final class LinePrefixes {
  private static final String CLOCK = "\\d\\d:\\d\\d:\\d\\d\\S*";

  /** The outputs short, -precise, -full, -iso, -unix, -monotonic, -delta and with-unit. */
  private static final String JOURNAL_TIME =
      "(?:\\S{1,12} [ \\d]\\d "
          + CLOCK
          + "|\\S{1,12} \\d{4}-\\d\\d-\\d\\d "
          + CLOCK
          + " \\S+|\\d{4}-\\S+|\\d+\\.\\d+|\\[[ \\d.<>*]+])";

  /** The default and the traditional file format of rsyslog: time, host and tag. */
  private static final String RSYSLOG =
      "(?:\\d{4}-[-\\d]+T[\\d:.]+[+-]\\d\\d:\\d\\d|[A-Z][a-z]{2} [ \\d]\\d [\\d:]{8})"
          + " [\\w.:-]+ [\\w./@()-]+(?:\\[\\d+])?:? ";

  /** Of journalctl and syslog, of kubectl logs --prefix, and of docker compose logs. */
  private static final String SOURCE =
      "(?:"
          + RSYSLOG
          + "|"
          + JOURNAL_TIME
          + " (?:\\S+ )?\\S+\\[\\d+]: | *MESSAGE=|\\[pod/[\\w./-]+] |[\\w.-]+ +\\| )?";

  /** The above, then --timestamps of docker and kubectl, then the prefix of the Capsule host. */
  private static final String COLLECTOR =
      SOURCE + "(?: ?\\d{4}-\\S+ ){0,2}(?: ?INFO +enclave +> )?";

  /** Of our Payara Micro and WildFly's server log, of Payara's own format, and of dev. */
  private static final Pattern OF_EVENT =
      Pattern.compile(
          COLLECTOR
              + "(?:\\d[-+:.,TZ\\d]+ \\S+ +\\[io\\.novakms\\.audit] (?:\\([^()]*\\) )?"
              + "|(?:\\[[^]]*] ){4}\\[io\\.novakms\\.audit] (?:\\[[^]]*] ){3}(?:\\[\\[ +)?"
              + "|INFO )");

  private static final Pattern OF_COLLECTOR = Pattern.compile(COLLECTOR);

  /** The time that rsyslog gives every line is not that of a server's message. */
  private static final Pattern OF_MESSAGE =
      Pattern.compile("(?:" + RSYSLOG + ")?+" + COLLECTOR + "\\[?\\d+[-:]\\d\\d[-:]");

  /** rsyslog writes control characters as octal numbers. */
  private static final Pattern COLOR = Pattern.compile("(?:\\e|#033)\\[[\\d;]*m");

  private LinePrefixes() {}

  static String withoutColors(String text) {
    return COLOR.matcher(text).replaceAll("");
  }

  /** Returns whether {@code prefix} names the audit log's category. */
  static boolean announcesEvent(String prefix) {
    return OF_EVENT.matcher(prefix).matches();
  }

  /** Returns whether {@code prefix} is empty, apart from the words of a collector. */
  static boolean isOnlyCollector(String prefix) {
    return OF_COLLECTOR.matcher(prefix).matches();
  }

  /** Returns whether {@code line} begins with a time, like a message of a server's log. */
  static boolean beginsMessage(String line) {
    return OF_MESSAGE.matcher(line).lookingAt();
  }
}
