package io.novakms.devnet;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Leads whoever connects at one address to another; each is a port of 127.0.0.1 or a socket in the
 * file system, which is the one way into and out of an enclave. Where nothing listens at the other
 * address, a client is let in, and then sees the end. Uses nothing but the JDK: it runs inside
 * enclaves, too.
 */
final class Relay implements AutoCloseable {
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int BACKLOG = 1024;
  private static final long ACCEPT_PAUSE_NANOS = 10_000_000;

  private final ServerSocketChannel listener;
  private final Supplier<SocketAddress> target;
  private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
  private volatile boolean endsWhenOutOfFiles;

  private Relay(ServerSocketChannel listener, Supplier<SocketAddress> target) {
    this.listener = listener;
    this.target = target;
  }

  /**
   * Starts one.
   *
   * @param from where it listens; a file that is there already is replaced
   * @param target asked for each connection where that is to lead
   */
  static Relay start(SocketAddress from, Supplier<SocketAddress> target) {
    try {
      Relay relay = new Relay(listener(from), target);
      start(relay::accept);
      return relay;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen at " + from, e);
    }
  }

  /** The address of a port of 127.0.0.1. */
  static InetSocketAddress port(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Makes it stop listening for good once the process has no file left for a connection. */
  void endWhenOutOfFiles() {
    endsWhenOutOfFiles = true;
  }

  /** Stops listening, and ends what is connected. */
  @Override
  public void close() {
    end(listener);
    open.forEach(Relay::end);
  }

  private static ServerSocketChannel listener(SocketAddress from) throws IOException {
    if (from instanceof UnixDomainSocketAddress file) {
      Files.deleteIfExists(file.getPath());
      return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(from, BACKLOG);
    }
    return ServerSocketChannel.open().bind(from, BACKLOG);
  }

  private void accept() {
    while (listener.isOpen()) {
      try {
        SocketChannel client = prompt(listener.accept());
        open.add(client);
        start(() -> connect(client));
      } catch (IOException e) {
        // Closed, or the client has gone already.
        endIfFatal(e);
        pauseAfterFailedAccept();
      }
    }
  }

  /** Keeps a listener from spinning while the process has no file left. */
  static void pauseAfterFailedAccept() {
    LockSupport.parkNanos(ACCEPT_PAUSE_NANOS);
  }

  private void endIfFatal(Exception failure) {
    if (endsWhenOutOfFiles && failure.toString().contains("Too many open files")) {
      end(listener);
    }
  }

  private void connect(SocketChannel client) {
    try (client;
        SocketChannel server = prompt(SocketChannel.open(target.get()))) {
      open.add(server);
      join(client, server);
      open.remove(server);
    } catch (IOException | InterruptedException e) {
      // Nobody is there: the client sees the end.
      endIfFatal(e);
    }
    open.remove(client);
  }

  /** Passes each piece on at once: else a port's second one waits 40 ms for the other side. */
  static SocketChannel prompt(SocketChannel channel) throws IOException {
    if (channel.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }
    return channel;
  }

  /** Passes on what each of the two says, until both have ended. */
  static void join(SocketChannel client, SocketChannel server) throws InterruptedException {
    Thread back = start(() -> copy(server, client));
    copy(client, server);
    back.join();
  }

  /** The end of one direction is passed on, and the other goes on; a failure ends both. */
  private static void copy(SocketChannel from, SocketChannel to) {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try {
      while (from.read(buffer) >= 0) {
        buffer.flip();
        while (buffer.hasRemaining()) {
          to.write(buffer);
        }
        buffer.clear();
      }
      to.shutdownOutput();
    } catch (IOException e) {
      end(from);
      end(to);
    }
  }

  /** Closes {@code channel}, whoever uses it. */
  static void end(Closeable channel) {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs {@code task} on a new daemon thread. */
  static Thread start(Runnable task) {
    Thread thread = new Thread(task, "relay");
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
