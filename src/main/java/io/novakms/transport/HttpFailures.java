package io.novakms.transport;

import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.NoRouteToHostException;
import java.net.ProtocolException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Translates failures of the HTTP client. */
final class HttpFailures {
  private static final int MAX_CAUSES = 8;

  private HttpFailures() {}

  /**
   * As below; where nothing could be looked up or reached at all, with the reason for that.
   *
   * @param noWay why there is no way to the peer; empty where there may be one
   */
  static RuntimeException translate(IOException failure, Optional<String> noWay) {
    RuntimeException translated = translate(failure);
    return translated instanceof PeerException known
            && known.fault() != Fault.UNTRUSTED
            && noWay.isPresent()
            && isWithoutNetwork(failure)
        ? new PeerException(known.fault(), known.getMessage() + ": " + noWay.get(), failure)
        : translated;
  }

  /**
   * The {@link PeerException} for a failure of the HTTP client, with a message of this node's own;
   * a failure that is no fault of the peer is returned as it is.
   */
  static RuntimeException translate(IOException failure) {
    Optional<RuntimeException> own = own(failure);
    if (own.isPresent()) {
      return own.get();
    }
    if (failure instanceof ProxyException proxys) {
      return new PeerException(proxys.fault(), proxys.getMessage(), failure);
    }
    if (isOrIsDueTo(failure, UnknownHostException.class)) {
      return new PeerException(Fault.UNREACHABLE, "its host name does not resolve", failure);
    }
    if (failure instanceof InterruptedIOException) {
      return new PeerException(Fault.TIMED_OUT, "it gave no answer in time", failure);
    }
    if (isOrIsDueTo(failure, EOFException.class, SocketException.class)) {
      // In the middle of a handshake, too, Java has an SSLHandshakeException around it.
      return brokenOff(failure);
    }
    if (isOrIsDueTo(failure, SSLHandshakeException.class, SSLPeerUnverifiedException.class)) {
      return new PeerException(
          Fault.UNTRUSTED, "TLS with it failed: " + whyTlsFailed(failure), failure);
    }
    if (isOrIsDueTo(failure, SSLException.class)) {
      return new PeerException(Fault.UNREACHABLE, "it does not speak TLS", failure);
    }
    if (isOrIsDueTo(failure, ProtocolException.class, IllegalArgumentException.class)) {
      return new PeerException(Fault.GARBLED, "its answer is not HTTP", failure);
    }
    return brokenOff(failure);
  }

  private static String whyTlsFailed(IOException failure) {
    if (isOrIsDueTo(failure, CertificateExpiredException.class)) {
      return "its certificate has expired";
    }
    if (isOrIsDueTo(failure, CertificateNotYetValidException.class)) {
      return "its certificate is not valid yet";
    }
    if (isOrIsDueTo(failure, SSLPeerUnverifiedException.class)) {
      return "its certificate is not for this host name";
    }
    return isOrIsDueTo(failure, CertificateException.class)
        ? "its certificate can't be verified with the trusted authorities (KMS_CA_FILE, or a"
            + " command's --ca)"
        : "the handshake was not completed";
  }

  /** Returns whether a proxy refused the host, or its certificate was rejected. */
  static boolean isLasting(IOException failure) {
    return (failure instanceof ProxyException refusal && refusal.isLasting())
        || isOrIsDueTo(failure, CertificateException.class, SSLPeerUnverifiedException.class);
  }

  /** A connection that could not be made, or ended within an answer. */
  static PeerException brokenOff(IOException failure) {
    return failure instanceof InterruptedIOException
        ? new PeerException(Fault.TIMED_OUT, "it gave no complete answer in time", failure)
        : new PeerException(
            Fault.UNREACHABLE, "it is unreachable, or it closed the connection", failure);
  }

  /** What this node found out by itself, or that it takes on no more work. */
  private static Optional<RuntimeException> own(Throwable failure) {
    return causes(failure)
        .filter(
            cause -> cause instanceof PeerException || cause instanceof RejectedExecutionException)
        .map(RuntimeException.class::cast)
        .findFirst();
  }

  /** Whether the name server, or the network, is what can't be reached, and not the host. */
  private static boolean isWithoutNetwork(IOException failure) {
    return isOrIsDueTo(failure, UnknownHostException.class, NoRouteToHostException.class)
        || causes(failure)
            .anyMatch(cause -> String.valueOf(cause.getMessage()).contains("unreachable"));
  }

  private static boolean isOrIsDueTo(Throwable failure, Class<?>... types) {
    return Stream.of(types).anyMatch(type -> causes(failure).anyMatch(type::isInstance));
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause).limit(MAX_CAUSES);
  }
}
