package io.novakms.client;

import java.lang.System.Logger.Level;

/**
 * All warnings of this client. A warning is only for something that will need attention later: a
 * step that may lose, leak or mislead must throw instead. Each constant gives its reason.
 */
enum Warning {
  /** The app keeps running through an outage, which its operator has to end. */
  LAST_VALUE("the last value of %s is used, because the cluster can't answer: %s"),

  /** The grant still works, and only its app can issue the next one. */
  GRANT_ENDS("%s ends at %s; have the app issue it again"),

  /** The former grant gives no more than before, and a file is empty while it is being replaced. */
  GRANT_NOT_RENEWED("%s, which ends at %s, stays in use: %s"),

  /** It resembles no setting and may be meant for a later release, so it must not stop the app. */
  UNKNOWN_SETTING("%s and is ignored");

  private final String format;

  Warning(String format) {
    this.format = format;
  }

  void log(Object... details) {
    System.getLogger(NovaKms.class.getName())
        .log(Level.WARNING, "Nova KMS: " + format.formatted(details));
  }
}
