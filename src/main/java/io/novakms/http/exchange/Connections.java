package io.novakms.http.exchange;

import io.novakms.diagnostics.LogContext;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * What the servlet API can't do with a request's connection. What is called here is the servers'
 * own, found by its name; {@link ConnectionMethods} reports a server that lacks it.
 */
final class Connections {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  /** From Payara's request to Grizzly's connection. */
  private static final List<NamedMethod> PAYARA =
      NamedMethod.ofGrizzly("getContext", "getConnection");

  /** From Undertow's request to its connection. */
  private static final List<NamedMethod> WILDFLY =
      NamedMethod.getters("getExchange", "getConnection");

  /** Ends a connection at once; closeSilently would wait for what is still to be written. */
  private static final NamedMethod TERMINATE = new NamedMethod("terminateSilently");

  private static final NamedMethod MOST_QUEUED =
      new NamedMethod("setMaxAsyncWriteQueueSize", int.class);

  private static final NamedMethod IS_OPEN = new NamedMethod("isOpen");

  private Connections() {}

  /**
   * Ends the connection of {@code request} at once, without a word to the client. Where a client
   * does not read, or does not send, Payara and WildFly else wait for it, with a thread, when an
   * exchange is completed.
   */
  static void end(ServletRequest request) {
    Object server = unwrapped(request);
    try {
      if (PAYARA.get(0).isOf(server)) {
        terminateOnPayara(server);
      } else if (WILDFLY.get(0).isOf(server)
          && follow(server, WILDFLY) instanceof Closeable connection) {
        connection.close();
      }
    } catch (ReflectiveOperationException | IOException | RuntimeException e) {
      warn("a connection could not be closed", e);
    }
  }

  /** Does nothing if Payara has recycled the request: a getter then returns null. */
  private static void terminateOnPayara(Object request) throws ReflectiveOperationException {
    Object at = request;
    for (NamedMethod getter : PAYARA) {
      at = getter.call(at);
      if (at == null) {
        return;
      }
    }
    TERMINATE.call(at);
  }

  /**
   * Returns a check of whether the connection of {@code request} has broken off, which then also
   * makes the server cancel the request. It is always false on servers other than Payara. The check
   * keeps the connection, because Payara reuses a cancelled request for other clients.
   */
  static BooleanSupplier abortCheck(ServletRequest request) {
    if (!isOfPayara(request)) {
      return () -> false;
    }
    try {
      Object connection = follow(unwrapped(request), PAYARA);
      return () -> connection == null || terminateIfClosed(connection);
    } catch (ReflectiveOperationException | RuntimeException e) {
      // The request has already been recycled, which the next call of the servlet API reports.
      return () -> false;
    }
  }

  private static boolean terminateIfClosed(Object connection) {
    try {
      if ((Boolean) IS_OPEN.call(connection)) {
        return false;
      }
      // A connection that closes gracefully would wait for the client to read what is queued.
      TERMINATE.call(connection);
      return true;
    } catch (ReflectiveOperationException e) {
      LOG.log(Level.DEBUG, "the state of a connection is unknown", e);
      return false;
    }
  }

  /**
   * Lets the server take no more of an answer than {@code bytes} before the client does. Payara
   * takes up to four send buffers otherwise, which on some machines is 10 MB, for each connection.
   */
  static void queueAtMost(int bytes, ServletRequest request) {
    Object server = unwrapped(request);
    try {
      if (PAYARA.get(0).isOf(server)) {
        MOST_QUEUED.call(follow(server, PAYARA), bytes);
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      warn("a connection could not be limited", e);
    }
  }

  /**
   * Returns the executor for tasks that may complete the asynchronous {@code request}. On Payara it
   * runs them once the dispatch has returned ({@link PayaraDispatch}), and rejects them if the
   * server has too much to do. Elsewhere it runs them at once.
   */
  static Executor completer(ServletRequest request) {
    if (isOfPayara(request)) {
      try {
        return PayaraDispatch.afterReturn(request);
      } catch (ReflectiveOperationException e) {
        warn("a pipelined response could not be deferred", e);
      }
    }
    return Runnable::run;
  }

  /**
   * The body of {@code request}, of which nothing was read yet. On Payara it has to be asked for
   * before anything else is done with the request, whether it is read then or not ({@link
   * PayaraBody}).
   */
  static InputStream bodyOf(ServletRequest request) throws IOException {
    if (isOfPayara(request)) {
      try {
        return PayaraBody.of(request);
      } catch (ReflectiveOperationException e) {
        warn("a request body could not be detached from its connection", e);
      }
    }
    return request.getInputStream();
  }

  /** Verifies that Payara's class of requests leads to every method that is called on Payara. */
  static void requireMethodsOfPayara(Class<?> request) throws NoSuchMethodException {
    Class<?> connection = ConnectionMethods.follow(request, PAYARA);
    TERMINATE.returnTypeIn(connection);
    MOST_QUEUED.returnTypeIn(connection);
    PayaraDispatch.requireMethods(request);
    PayaraBody.requireMethods(request);
  }

  /** Verifies that Undertow's class of requests leads to a connection that can be closed. */
  static void requireMethodsOfWildFly(Class<?> request) throws NoSuchMethodException {
    Class<?> connection = ConnectionMethods.follow(request, WILDFLY);
    if (!Closeable.class.isAssignableFrom(connection)) {
      throw new NoSuchMethodException(connection.getName() + ".close");
    }
  }

  /** Whether the server is Payara. */
  static boolean isOfPayara(ServletRequest request) {
    return PAYARA.get(0).isOf(unwrapped(request));
  }

  /** What the server made, without what was put around it. */
  static ServletRequest unwrapped(ServletRequest request) {
    ServletRequest inner = request;
    while (inner instanceof ServletRequestWrapper wrapper) {
      inner = wrapper.getRequest();
    }
    return inner;
  }

  /** What the last of {@code getters} returns, each called on what the one before returned. */
  static Object follow(Object from, List<NamedMethod> getters) throws ReflectiveOperationException {
    Object at = from;
    for (NamedMethod getter : getters) {
      at = getter.call(at);
    }
    return at;
  }

  private static void warn(String failure, Exception cause) {
    LOG.log(Level.WARNING, failure + "; this server version may be unsupported", cause);
  }
}
