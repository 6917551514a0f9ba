package io.novakms.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.SyncMac;
import io.novakms.model.Wallet;
import io.novakms.peer.ProcessProbe.Sighting;
import io.novakms.secret.TestSecrets;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class ProcessProbeTest {
  private static final Wallet WALLET = Wallet.parse("0x" + "11".repeat(20));
  private static final String ID = "ab".repeat(16);
  private static final SyncMac MAC = TestSecrets.verified(TestSecrets.secret(1)).syncMac();

  @Test
  void proofForTheChallengeNamesTheProcess() {
    assertThat(ask(200, challenge -> ProcessProbe.proof(WALLET, ID, challenge, MAC)).process())
        .contains(ID);
  }

  @Test
  void proofForAnotherChallengeWalletOrIdNamesNoProcess() {
    Wallet other = Wallet.parse("0x" + "22".repeat(20));

    assertThat(ask(200, challenge -> ProcessProbe.proof(WALLET, ID, ID, MAC)).process()).isEmpty();
    assertThat(ask(200, challenge -> ProcessProbe.proof(other, ID, challenge, MAC)).process())
        .isEmpty();
    assertThat(
            ask(
                    200,
                    challenge ->
                        ProcessProbe.proof(WALLET, ID, challenge, MAC).put("id", "cd".repeat(16)))
                .process())
        .isEmpty();
  }

  @Test
  void anotherContextRootIsReportedWithItsStatus() {
    assertThat(ask(404, challenge -> null))
        .isEqualTo(new Sighting(Optional.empty(), true, "/status there has HTTP status 404"));
  }

  @Test
  void busyNodeSaysNothingAboutTheUrl() {
    assertThat(ask(503, challenge -> null).isAnswered()).isFalse();
    assertThat(ask(429, challenge -> null).isAnswered()).isFalse();
  }

  private static Sighting ask(int status, Function<String, ObjectNode> proof) {
    PeerHttp http =
        new PeerHttp() {
          @Override
          public CompletableFuture<Answer> send(
              Request request, Duration time, ToIntFunction<Head> limit) {
            String challenge = request.url().getQuery().substring("challenge=".length());
            JsonNode body =
                JsonNodeFactory.instance.objectNode().set("process", proof.apply(challenge));
            return CompletableFuture.completedFuture(
                new Answer(
                    new Head(status, Map.of()), body.toString().getBytes(StandardCharsets.UTF_8)));
          }

          @Override
          public void close() {}
        };
    return new ProcessProbe(http, new Random(1), Duration.ofSeconds(1))
        .ask(URI.create("http://localhost"), WALLET, MAC)
        .join();
  }
}
