package io.novakms.http.exchange;

/**
 * Decides when a connection must give up its thread. Payara handles all pipelined requests of a
 * connection on one thread, however many other connections are waiting. Giving up the thread is
 * expensive, so it is required only after several consecutive requests. Thread-safe.
 */
final class ConnectionTurns {
  /** How many consecutive requests of one connection a thread handles. */
  static final int REQUESTS_PER_TURN = 8;

  private static final int PORT = 0;
  private static final int COUNT = 1;

  /** An array, because the server's threads must not keep a class of this WAR. */
  private final ThreadLocal<int[]> turns = ThreadLocal.withInitial(() -> new int[2]);

  /**
   * Counts a request of the current thread, and returns whether it ends its connection's turn.
   *
   * @param remotePort identifies the connection; if two have the same, a turn only ends earlier
   */
  boolean endsTurn(int remotePort) {
    int[] turn = turns.get();
    turn[COUNT] = turn[PORT] == remotePort ? (turn[COUNT] + 1) % REQUESTS_PER_TURN : 1;
    turn[PORT] = remotePort;
    return turn[COUNT] == 0;
  }
}
