package io.novakms.acceptance;

import java.util.Optional;

/**
 * The acceptance tests on a server that the user has unpacked, with the JDK that runs Maven. The
 * name does not end in {@code IT}, so only {@code mvn -Pacceptance} runs this class.
 */
class UsersServerAcceptance extends AcceptanceContract {
  UsersServerAcceptance() {
    super(
        Optional.of(Jdks.ofThisTest()), UsersServer.in(System.getProperty("server", "")).select());
  }
}
