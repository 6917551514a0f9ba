package io.novakms.hostile;

import io.novakms.testing.TestApp;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** A server at which a stranger is, and what the stranger does there. */
public interface AttackedServer {
  /** More than a server has threads for requests. */
  int CONNECTIONS = 70;

  /** Connections that cost the stranger next to nothing. */
  int IDLE = 3_000;

  /** The stranger, who is at this server. */
  HostileClient hostile();

  /** An instance of an app. */
  TestApp app();

  /** The status of the liveness check. */
  int live();

  /** Each attack, by name. */
  static Map<String, Function<HostileClient, Attack>> attacks() {
    Map<String, Function<HostileClient, Attack>> attacks = new LinkedHashMap<>();
    attacks.put("slow heads", hostile -> hostile.slowHeads(CONNECTIONS));
    attacks.put("slow bodies", hostile -> hostile.slowBodies(CONNECTIONS));
    attacks.put("slow chunks", hostile -> hostile.slowChunks(CONNECTIONS));
    attacks.put("bodies that wait for 100 Continue", hostile -> hostile.expecting(CONNECTIONS));
    attacks.put("pipelined and unread", hostile -> hostile.unread(CONNECTIONS, 16));
    attacks.put("slow reading", hostile -> hostile.slowReading(CONNECTIONS));
    attacks.put("idle connections", hostile -> hostile.idle(IDLE));
    attacks.put("half-closed", hostile -> hostile.halfClosed(CONNECTIONS));
    attacks.put("resets", hostile -> hostile.resets(CONNECTIONS));
    attacks.put("malformed requests", HostileClient::malformed);
    attacks.put("headers of a megabyte", hostile -> hostile.headerFlood(5));
    attacks.put("URLs of a megabyte", hostile -> hostile.urlFlood(5));
    return attacks;
  }

  /** The attacks over HTTP/2. */
  static Map<String, Function<HostileClient, Attack>> attacksOverHttp2() {
    Map<String, Function<HostileClient, Attack>> attacks = new LinkedHashMap<>();
    attacks.put("window 0", hostile -> hostile.windowZero(1, CONNECTIONS));
    attacks.put("slow streams", hostile -> hostile.slowStreams(2, CONNECTIONS));
    attacks.put("reset streams", hostile -> hostile.resetStreams(2, CONNECTIONS));
    return attacks;
  }

  /** The attacks of this server. */
  default Map<String, Function<HostileClient, Attack>> attacksHere() {
    return attacks();
  }
}
