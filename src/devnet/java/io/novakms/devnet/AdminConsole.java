package io.novakms.devnet;

import io.novakms.model.Hex;
import java.net.URI;
import java.security.SecureRandom;

/**
 * A server's administration console, on loopback, and the login that the devnet has created for it.
 *
 * @param url the address to open in a browser
 * @param user the administrator's name
 * @param password is new at each start of the devnet
 */
public record AdminConsole(URI url, String user, String password) {
  private static final int PASSWORD_BYTES = 12;

  /** Returns the console at {@code port} of 127.0.0.1, with a new password. */
  static AdminConsole withNewLogin(int port) {
    byte[] random = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(random);
    return new AdminConsole(URI.create("http://127.0.0.1:" + port), "admin", Hex.encode(random));
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
