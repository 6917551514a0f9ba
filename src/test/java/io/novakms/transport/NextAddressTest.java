package io.novakms.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which addresses a call tries. An interceptor fails in place of each connection. */
class NextAddressTest {
  private static final String FIRST = "127.0.0.1";
  private static final String SECOND = "127.0.0.2";

  private final NextAddress addresses = new NextAddress(this::lookUp);
  private final List<String> tried = new ArrayList<>();
  private boolean cancels;
  private boolean losesAnAddress;

  static Stream<IOException> failuresToConnect() {
    return Stream.of(
        new ConnectException(), new NoRouteToHostException(), new SocketTimeoutException());
  }

  @ParameterizedTest
  @MethodSource("failuresToConnect")
  void everyAddressIsTriedOnce(IOException failure) {
    call(failure);

    assertThat(tried).containsExactly(FIRST, SECOND);
  }

  @Test
  void requestThatMayHaveBeenSentIsNotRepeated() {
    call(new SocketException("Connection reset"));

    assertThat(tried).containsExactly(FIRST);
  }

  @Test
  void cancelledCallTriesNoFurtherAddress() {
    cancels = true;

    call(new ConnectException());

    assertThat(tried).containsExactly(FIRST);
  }

  @Test
  void nextCallOfTheThreadTriesEveryAddressAgain() {
    call(new ConnectException());
    call(new ConnectException());

    assertThat(tried).containsExactly(FIRST, SECOND, FIRST, SECOND);
  }

  @Test
  void nameThatLosesAnAddressDuringTheCallStillHasOneToTry() {
    losesAnAddress = true;

    call(new ConnectException());

    assertThat(tried).containsExactly(FIRST, SECOND);
  }

  private List<InetAddress> lookUp(String host) throws UnknownHostException {
    return losesAnAddress && !tried.isEmpty()
        ? List.of(InetAddress.getByName(SECOND))
        : List.of(InetAddress.getByName(FIRST), InetAddress.getByName(SECOND));
  }

  private void call(IOException failure) {
    Interceptor connection =
        chain -> {
          tried.add(addresses.lookup(chain.request().url().host()).get(0).getHostAddress());
          assertThat(tried).hasSizeLessThan(10);
          if (cancels) {
            chain.call().cancel();
          }
          throw failure;
        };
    OkHttpClient client =
        new OkHttpClient.Builder().addInterceptor(addresses).addInterceptor(connection).build();
    Request request = new Request.Builder().url("http://node.example").build();

    assertThatThrownBy(() -> client.newCall(request).execute()).isSameAs(failure);
  }
}
