package io.novakms.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import okhttp3.Dns;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * Tries a host's other addresses if no connection could be opened.
 *
 * <p>OkHttp does so only if it may also repeat a request that was sent. The client must have no
 * time-outs for reading and writing, because those look like the one for connecting.
 */
final class NextAddress implements Interceptor, Dns {
  private final Dns names;

  /** OkHttp looks a host up in the thread that runs the interceptors. */
  private final ThreadLocal<Attempts> attempts = ThreadLocal.withInitial(Attempts::new);

  /** The attempts of one call to connect. */
  private static final class Attempts {
    private int failed;
    private int addresses;
  }

  NextAddress(Dns names) {
    this.names = names;
  }

  @Override
  public List<InetAddress> lookup(String host) throws UnknownHostException {
    List<InetAddress> addresses = names.lookup(host);
    Attempts call = attempts.get();
    call.addresses = addresses.size();
    return addresses.subList(call.failed < call.addresses ? call.failed : 0, call.addresses);
  }

  @Override
  public Response intercept(Chain chain) throws IOException {
    Attempts call = attempts.get();
    try {
      while (true) {
        try {
          return chain.proceed(chain.request());
        } catch (ConnectException | NoRouteToHostException | SocketTimeoutException e) {
          if (++call.failed >= call.addresses || chain.call().isCanceled()) {
            throw e;
          }
        }
      }
    } finally {
      attempts.remove();
    }
  }
}
