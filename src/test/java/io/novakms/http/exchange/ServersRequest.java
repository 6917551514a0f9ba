package io.novakms.http.exchange;

import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;

/** A request with what the node calls on a server's own classes. */
abstract class ServersRequest extends Request {
  /** Whether its connection was ended. */
  final AtomicBoolean connectionEnded = new AtomicBoolean();

  ServersRequest(long length) {
    super(new Connector(), new org.apache.coyote.Request());
    getCoyoteRequest().setContentLength(length);
  }

  /** As Payara's, which leads to a connection of Grizzly. */
  public static class OfPayara extends ServersRequest {
    /** How much of an answer the connection may queue; 0 where it was not told. */
    int mostQueued;

    /** What the threads for requests are to do. */
    final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /** Whether the request, which is asynchronous, has left its dispatch. */
    boolean hasReturned;

    /** Whether the server has finished with the request, and detached its connection. */
    boolean isRecycled;

    /** Whether the client has left. */
    boolean isAborted;

    /** Opens when the connection has ended, for who reads from it. */
    final CountDownLatch cut = new CountDownLatch(1);

    /** Waits for the next byte of the body. */
    IntSupplier nextByte = () -> -1;

    /** Runs after the connection has ended. */
    Runnable onCut = () -> {};

    OfPayara(long length) {
      super(length);
    }

    /** The first of four getters. */
    public Object getUnwrappedCoyoteRequest() {
      return new Grizzly();
    }

    /** What stands behind the request, and the connection at its end. */
    public final class Grizzly {
      public Object getCoyoteRequest() {
        return this;
      }

      public Object getContext() {
        return this;
      }

      public Object getConnection() {
        return isRecycled ? null : this;
      }

      public Object getTransport() {
        return this;
      }

      public Executor getWorkerThreadPool() {
        return queue::add;
      }

      public Object getResponse() {
        return this;
      }

      public Object getSuspendContext() {
        return this;
      }

      public long getTimeout(TimeUnit unit) {
        return hasReturned ? unit.convert(1, TimeUnit.MINUTES) : 0;
      }

      public boolean isOpen() {
        return !isAborted && !connectionEnded.get();
      }

      public void terminateSilently() {
        connectionEnded.set(true);
        cut.countDown();
        onCut.run();
      }

      public Object getInputBuffer() {
        return this;
      }

      public int readByte() {
        return nextByte.getAsInt();
      }

      public ByteBuffer readBuffer() {
        return ByteBuffer.allocate(0);
      }

      public void setMaxAsyncWriteQueueSize(int bytes) {
        mostQueued = bytes;
      }
    }
  }

  /** As WildFly's, which leads to a connection of Undertow. */
  public static class OfWildFly extends ServersRequest {
    OfWildFly() {
      super(0);
    }

    public Object getExchange() {
      return new Undertow();
    }

    /** The exchange, and its connection. */
    public final class Undertow implements Closeable {
      public Object getConnection() {
        return this;
      }

      @Override
      public void close() {
        connectionEnded.set(true);
      }
    }
  }

  /** As another server's. */
  static final class OfAnother extends ServersRequest {
    OfAnother() {
      super(0);
    }
  }
}
