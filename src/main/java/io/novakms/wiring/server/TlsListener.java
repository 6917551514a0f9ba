package io.novakms.wiring.server;

/**
 * An HTTPS listener of the server whose key store is a file that the node can read.
 *
 * @param name the listener's name in the server's configuration
 * @param instance an object that changes whenever the server restarts the listener, because Payara
 *     then goes back to the key store that it read when it started
 * @param installer makes the listener present another certificate
 */
record TlsListener(String name, TlsKeyStore keyStore, Object instance, Installer installer) {
  /** Replaces a listener's certificate without closing its port or its connections. */
  @FunctionalInterface
  interface Installer {
    /** Presents {@code identity} in all later handshakes. */
    void install(TlsIdentity identity) throws TlsException;
  }
}
