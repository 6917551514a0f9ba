package io.novakms.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.rpc.RpcTransport.RefusedException;
import io.novakms.testing.RawServer;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of a request carries a used nonce, whoever asked for it. */
class SentOnceTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @ParameterizedTest
  @CsvSource({"408,true", "408,false", "503,true", "503,false"})
  void peerThatInvitesToComeBackIsNotAskedAgain(int status, boolean isPost) throws Exception {
    KmsConfig.Peers settings = new KmsConfig.Peers(PLENTY, true, Optional.empty(), PLENTY, PLENTY);
    try (RawServer server = refusing(status);
        PeerHttp http =
            TestParts.peerHttp(
                settings, new UrlPolicy(false, true), TestParts.scheduler(threads))) {
      Optional<byte[]> body = isPost ? Optional.of(new byte[] {'{', '}'}) : Optional.empty();
      PeerHttp.Request request = new PeerHttp.Request(server.url(), Map.of(), body);

      PeerHttp.Answer answer = http.send(request, PLENTY, head -> 100).get(60, TimeUnit.SECONDS);

      assertThat(answer.status()).isEqualTo(status);
      assertThat(server.accepted()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {408, 503})
  void providerThatInvitesToComeBackIsNotAskedAgain(int status) {
    try (RawServer server = refusing(status);
        RpcHttp rpc = TestParts.rpcHttp(server.url(), PLENTY, 100)) {
      assertThatThrownBy(() -> rpc.post("[]"))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("HTTP status " + status);
      assertThat(server.accepted()).isEqualTo(1);
    }
  }

  private static RawServer refusing(int status) {
    return RawServer.answering(
        client ->
            RawServer.write(
                client,
                "HTTP/1.1 "
                    + status
                    + " Again\r\nretry-after: 0\r\nconnection: close\r\ncontent-length: 0\r\n\r\n"));
  }
}
