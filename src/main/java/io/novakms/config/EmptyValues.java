package io.novakms.config;

/** What a server does with an empty value. The node follows the server that it runs on. */
public enum EmptyValues {
  /** The weaker sources are hidden, as in MicroProfile Config 3.0 and on WildFly. */
  HIDE,
  /** The next source decides, as on Payara. */
  SKIP
}
