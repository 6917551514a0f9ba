package io.novakms.http.exchange;

import jakarta.servlet.ServletRequest;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The end of a request's dispatch on Payara. Where an asynchronous request is complete before that,
 * Payara begins the next request of the connection inside of the dispatch, and the one after that
 * inside of the next: whoever sends many at once would decide how deep the stack gets.
 */
final class PayaraDispatch {
  /** From Payara's request to the threads that work for its connection. */
  private static final List<NamedMethod> THREADS =
      NamedMethod.ofGrizzly("getContext", "getConnection", "getTransport", "getWorkerThreadPool");

  /** From Payara's request to what it knows of an asynchronous one. */
  private static final List<NamedMethod> ASYNC =
      NamedMethod.ofGrizzly("getResponse", "getSuspendContext");

  /** Payara sets it when the dispatch has returned. */
  private static final NamedMethod TIMEOUT = new NamedMethod("getTimeout", TimeUnit.class);

  private PayaraDispatch() {}

  /**
   * Returns an executor that runs a task on a thread for requests, behind those that wait for one,
   * once the dispatch of {@code request} has returned, which is asynchronous and has a time-out.
   *
   * @throws ReflectiveOperationException where Payara has other classes than it had
   */
  static Executor afterReturn(ServletRequest request) throws ReflectiveOperationException {
    Object server = Connections.unwrapped(request);
    Executor threads = (Executor) Connections.follow(server, THREADS);
    Object async = Connections.follow(server, ASYNC);
    return task ->
        threads.execute(
            new Runnable() {
              @Override
              public void run() {
                if (hasReturned(async)) {
                  task.run();
                } else {
                  threads.execute(this);
                }
              }
            });
  }

  /** Verifies that Payara's class of requests leads to every method that this class calls. */
  static void requireMethods(Class<?> request) throws NoSuchMethodException {
    ConnectionMethods.follow(request, THREADS);
    TIMEOUT.returnTypeIn(ConnectionMethods.follow(request, ASYNC));
  }

  private static boolean hasReturned(Object async) {
    try {
      return (Long) TIMEOUT.call(async, TimeUnit.MILLISECONDS) > 0;
    } catch (ReflectiveOperationException e) {
      // The connection has ended meanwhile, and the time-out with it.
      return true;
    }
  }
}
