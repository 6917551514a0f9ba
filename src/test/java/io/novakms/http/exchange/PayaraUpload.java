package io.novakms.http.exchange;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.connector.Response;
import org.apache.catalina.core.AsyncContextImpl;

/**
 * A request on an imitated Payara, without a socket. The test decides when the only byte of its
 * body arrives. By default, its route responds with 204.
 */
final class PayaraUpload extends HttpServletRequestWrapper {
  final ServersRequest.OfPayara server;
  FilterChain route = (in, out) -> ((HttpServletResponse) out).setStatus(204);

  private final Map<String, String> headers;
  private final CompletableFuture<Integer> body = new CompletableFuture<>();
  private final Response response =
      new Response(new org.apache.coyote.Response()) {
        @Override
        public ServletOutputStream getOutputStream() {
          return new DiscardedOutput();
        }
      };
  private CompletableFuture<Void> dispatch;
  private boolean isAsync;
  private boolean isReset;
  private AsyncListener asyncListener;

  PayaraUpload(String address, Map<String, String> headers) {
    super(new ServersRequest.OfPayara(1));
    this.headers = headers;
    server = (ServersRequest.OfPayara) getRequest();
    server.setRemoteAddr(address);
    response.setRequest(server);
  }

  /** Returns once the filter waits for the body, or has refused the request. */
  void begin(ExchangeFilter filter) {
    CompletableFuture<Void> reading = new CompletableFuture<>();
    server.nextByte =
        () -> {
          reading.complete(null);
          return body.join();
        };
    // Waiting for the reader here keeps tests independent of how soon its thread runs.
    server.onCut =
        () -> {
          if (reading.isDone() && body.complete(-1)) {
            await(dispatch);
          }
        };
    dispatch = CompletableFuture.runAsync(() -> pass(filter), task -> new Thread(task).start());
    await(CompletableFuture.anyOf(reading, dispatch));
  }

  /** Sends the body, waits for the filter to return, and returns the response's status. */
  int finish() {
    body.complete(0);
    await(dispatch);
    return status();
  }

  int status() {
    return response.getStatus();
  }

  /** Sends the whole request on the calling thread, as Payara handles pipelined requests. */
  void sendPipelined(ExchangeFilter filter) {
    server.nextByte = () -> 0;
    pass(filter);
  }

  /** Resets the connection, as a client does that leaves without reading its response. */
  void reset() {
    isReset = true;
  }

  void timeOut() throws IOException {
    asyncListener.onTimeout(null);
  }

  private void pass(ExchangeFilter filter) {
    try {
      filter.doFilter(this, response, route);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void await(CompletableFuture<?> event) {
    event.orTimeout(1, TimeUnit.MINUTES).join();
  }

  @Override
  public String getMethod() {
    return "POST";
  }

  @Override
  public String getServletPath() {
    return "/kms/derive";
  }

  @Override
  public String getRequestURI() {
    return getServletPath();
  }

  @Override
  public String getContextPath() {
    return "";
  }

  @Override
  public String getHeader(String name) {
    return headers.get(name);
  }

  @Override
  public boolean isAsyncStarted() {
    return isAsync;
  }

  @Override
  public AsyncContext startAsync(ServletRequest in, ServletResponse out) {
    isAsync = true;
    return new AsyncContextImpl(server) {
      @Override
      public ServletResponse getResponse() {
        return out;
      }

      @Override
      public void addListener(AsyncListener listener) {
        asyncListener = listener;
      }

      @Override
      public void complete() {
        if (!isAsync) {
          throw new IllegalStateException("the request is already complete");
        }
        isAsync = false;
      }
    };
  }

  private final class DiscardedOutput extends ServletOutputStream {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setWriteListener(WriteListener listener) {
      if (isReset) {
        throw new IllegalStateException("the connection is closed");
      }
      try {
        listener.onWritePossible();
      } catch (IOException e) {
        listener.onError(e);
      }
    }

    @Override
    public void write(int value) {}
  }
}
