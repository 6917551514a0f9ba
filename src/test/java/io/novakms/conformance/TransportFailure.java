package io.novakms.conformance;

import java.util.List;
import java.util.stream.Stream;

/**
 * One row of the table of transport failures, which {@code src/test/node/failing-front.mjs} causes.
 */
record TransportFailure(Phase phase, Fault fault) {
  /** The point that an exchange has reached when it fails. */
  enum Phase {
    /** The TCP connection is open. */
    CONNECT,
    /** The client has begun the TLS handshake. */
    HANDSHAKE,
    /** The client has asked for a nonce. */
    NONCE,
    /** The node has opened a channel, and the client has no byte of the response. */
    OPENING,
    /** The front has the call's request, and does not pass it on. */
    REQUEST,
    /** The node has carried out the call, and the client has no byte of the response. */
    DELIVERED,
    /** The client has a part of the response's head. */
    RESPONSE_HEAD,
    /** The client has a part of the response's body. */
    RESPONSE_BODY;

    /** Returns whether the client has written any byte of the call's request. */
    boolean isWritten() {
      return compareTo(REQUEST) >= 0;
    }

    boolean isDelivered() {
      return compareTo(DELIVERED) >= 0;
    }
  }

  /** What the front does at that point. */
  enum Fault {
    CLOSE,
    RESET,
    /** Sends a TLS record that is not authentic. */
    GARBAGE,
    /** Sends the fatal TLS alert {@code bad_certificate}. */
    ALERT,
    /** Shows a certificate of an unknown authority. */
    UNTRUSTED,
    SILENCE,
    HTTP_404,
    HTTP_407,
    HTTP_502
  }

  /** Returns every failure that the client notices at once. */
  static List<TransportFailure> immediate() {
    List<Phase> beforeResponse = List.of(Phase.NONCE, Phase.REQUEST, Phase.DELIVERED);
    return Stream.of(
            rows(List.of(Phase.values()), Fault.CLOSE, Fault.RESET, Fault.GARBAGE, Fault.ALERT),
            rows(List.of(Phase.HANDSHAKE), Fault.UNTRUSTED),
            rows(beforeResponse, Fault.HTTP_404, Fault.HTTP_407, Fault.HTTP_502))
        .flatMap(List::stream)
        .toList();
  }

  /** Returns the failures that look most like a connection that was never made. */
  static List<TransportFailure> misleading() {
    return Stream.concat(
            rows(List.of(Phase.values()), Fault.ALERT).stream(),
            rows(List.of(Phase.DELIVERED), Fault.RESET, Fault.HTTP_407).stream())
        .toList();
  }

  /** Returns every failure that only a time-out reveals. */
  static List<TransportFailure> silent() {
    return rows(List.of(Phase.values()), Fault.SILENCE);
  }

  private static List<TransportFailure> rows(List<Phase> phases, Fault... faults) {
    return phases.stream()
        .flatMap(phase -> Stream.of(faults).map(fault -> new TransportFailure(phase, fault)))
        .toList();
  }

  @Override
  public String toString() {
    return fault + " at " + phase;
  }
}
