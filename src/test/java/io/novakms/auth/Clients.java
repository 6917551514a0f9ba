package io.novakms.auth;

import io.novakms.model.AddressBlock;

/** Client addresses for tests. */
final class Clients {
  private Clients() {}

  static ClientAddress client(String address) {
    return new ClientAddress(AddressBlock.parseAddress(address), false);
  }

  /** At {@code address}, which others have, too. */
  static ClientAddress shared(String address) {
    return new ClientAddress(AddressBlock.parseAddress(address), true);
  }

  /** The {@code number}th of many addresses. */
  static ClientAddress client(int number) {
    return client("10." + (number >> 16 & 255) + "." + (number >> 8 & 255) + "." + (number & 255));
  }

  /** How many of {@code requests} pass {@code check}. */
  static int passed(int requests, Runnable check) {
    int passed = 0;
    for (int i = 0; i < requests; i++) {
      try {
        check.run();
        passed++;
      } catch (RateLimitedException e) {
        // Counted by not counting.
      }
    }
    return passed;
  }
}
