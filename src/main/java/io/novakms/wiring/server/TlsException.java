package io.novakms.wiring.server;

/** A key store cannot be read or put into service. The message is safe to log. */
final class TlsException extends Exception {
  private static final long serialVersionUID = 1L;

  TlsException(String message) {
    super(message);
  }

  /** Reports that the server failed to load a key store, with the server's own exception. */
  static TlsException ofServer(Throwable cause) {
    return new TlsException(
        "the server did not load the key store (" + cause + "); restart the node to load it");
  }
}
