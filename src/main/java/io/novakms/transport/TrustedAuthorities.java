package io.novakms.transport;

import io.novakms.diagnostics.LogContext;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The certificate authorities that a node trusts for its own connections, kept in step with {@code
 * KMS_CA_FILE}. A file that can't be used never replaces the authorities in service. Safe for use
 * by many threads.
 */
public final class TrustedAuthorities {
  private static final System.Logger LOG = LogContext.logger("io.novakms.transport");

  private final Optional<Path> file;
  private final Predicate<X509Certificate> isBundled;
  private final SSLSocketFactory sockets = new CurrentSockets();
  private final Set<Socket> connections =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private volatile ClientTls current;
  private byte[] loaded;
  private Optional<String> loggedFault = Optional.empty();

  /** Reads the authorities, and fails, as {@link ClientTls#open} does. */
  public TrustedAuthorities(Optional<Path> file, Predicate<X509Certificate> isBundled) {
    this.file = file;
    this.isBundled = isBundled;
    this.current = ClientTls.open(file, isBundled);
  }

  /** Returns a factory whose connections trust the authorities of the moment when they open. */
  SSLSocketFactory sockets() {
    return sockets;
  }

  /** Returns the trust manager of this moment. */
  X509TrustManager trust() {
    return current.trust();
  }

  /** Returns the authorities of this moment. */
  public List<X509Certificate> certificates() {
    return List.of(trust().getAcceptedIssuers());
  }

  /**
   * Loads {@code KMS_CA_FILE} if it has changed. If an authority was removed, all open connections
   * are closed, so that each peer and provider is verified again. Each event is logged once.
   *
   * @return false if the file can't be used
   */
  public synchronized boolean reload() {
    Optional<String> fault = file.flatMap(this::load);
    if (fault.isPresent() && !fault.equals(loggedFault)) {
      LOG.log(
          Level.ERROR,
          "this node keeps its current authorities: {0}; correct the file before the next restart",
          fault.get());
    }
    loggedFault = fault;
    return fault.isEmpty();
  }

  private Optional<String> load(Path path) {
    try {
      byte[] content = Files.readAllBytes(path);
      if (!Arrays.equals(content, loaded)) {
        replaceBy(ClientTls.open(file, isBundled));
        loaded = content;
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of("KMS_CA_FILE: " + path + " is missing, or this user may not read it");
    } catch (IllegalArgumentException e) {
      return Optional.of(e.getMessage());
    }
  }

  private void replaceBy(ClientTls next) {
    Set<X509Certificate> before = Set.copyOf(certificates());
    Set<X509Certificate> after = Set.copyOf(List.of(next.trust().getAcceptedIssuers()));
    if (after.equals(before)) {
      return;
    }
    // A new context also has no sessions, whose resumption would skip the verification.
    current = next;
    long removed = before.stream().filter(Predicate.not(after::contains)).count();
    LOG.log(
        Level.INFO,
        "KMS_CA_FILE has changed. Authorities added: {0}, removed: {1}",
        after.size() - before.size() + removed,
        removed);
    if (removed > 0) {
      List.copyOf(connections).forEach(TrustedAuthorities::close);
    }
  }

  private static void close(Socket connection) {
    try {
      connection.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "a connection was broken already", e);
    }
  }

  /** HTTP clients keep their factory for life, so this one passes each call on. */
  private final class CurrentSockets extends SSLSocketFactory {
    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
        throws IOException {
      // Closing the plain socket never waits for the other side, as closing a TLS socket can.
      connections.add(plain);
      return current.sockets().createSocket(plain, host, port, autoClose);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
      return createSocket(new Socket(host, port), host, port, true);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
        throws IOException {
      return createSocket(new Socket(host, port, local, localPort), host, port, true);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
      return createSocket(host.getHostAddress(), port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
        throws IOException {
      return createSocket(host.getHostAddress(), port, local, localPort);
    }

    @Override
    public String[] getDefaultCipherSuites() {
      return current.sockets().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
      return current.sockets().getSupportedCipherSuites();
    }
  }
}
