package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.OPENS_EMPTY;
import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Json;
import io.novakms.model.Reason;
import io.novakms.peer.PeerHttp.Answer;
import io.novakms.peer.PeerHttp.Head;
import io.novakms.peer.PeerHttp.Request;
import io.novakms.secret.TestSecrets;
import io.novakms.simulation.KeylessMember.Disguise;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Only members that prove the master secret count, and an unsigned status turns no check off. */
@Tag("ci")
class HoldersTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration FOREVER = Duration.ofDays(1);

  private static final String WALLET = "wallet/eth/app/1";

  private ChangingCluster cluster;
  private Machine a;
  private Machine b;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource(Disguise.class)
  void memberWithoutTheSecretCountsLikeOneThatIsDown(Disguise disguise) {
    start(2, Map.of());
    DataCalls.ok(cluster.put(a, "lock", "mine", true));
    KeylessMember keyless = keyless(disguise);

    assertThat(DataCalls.ok(cluster.put(a, WALLET, "key", false)).has("version")).isTrue();
    assertThat(cluster.put(b, WALLET, "other", false).status()).isEqualTo(409);
    assertThat(cluster.put(b, "lock", "other", true).status()).isEqualTo(409);
    assertThat(cluster.get(a, "missing", false).status()).isEqualTo(404);

    b.kill();
    assertThat(cluster.put(a, "plain", "x", false).status()).isEqualTo(503);
    assertThat(cluster.put(a, "lock", "other", true).status()).isEqualTo(503);
    assertThat(cluster.get(a, "missing", false).status()).isEqualTo(503);
    assertThat(cluster.get(a, "lock", false).status()).isEqualTo(503);
    assertThat(DataCalls.text(cluster.getOwn(a, "lock"))).isEqualTo("mine");
    assertThat(keyless.askedTypes()).contains("delta", "claim", "read");
  }

  @ParameterizedTest
  @EnumSource(Disguise.class)
  void restartedNodeDoesNotCatchUpFromAMemberWithoutTheSecret(Disguise disguise) {
    start(2, NO_JOURNAL);
    KeylessMember keyless = keyless(disguise);
    a.kill();
    a.start();
    cluster.nodes().becomes(a::isOpen);
    cluster.pass(MINUTE);

    assertThat(keyless.askedTypes()).contains("delta");
    assertThat(a.node().catchUp().status().waitingFor())
        .containsExactly(cluster.machines().get(2).wallet());
  }

  @Test
  void memberWithoutTheSecretCannotConfirmAnOutage() {
    start(2, Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
    KeylessMember keyless = keyless(Disguise.CURRENT);
    b.kill();

    cluster.nodes().provider(1).silence(cluster.nodes().now() + FOREVER.toNanos());
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(keyless.askedTypes()).contains("outage");
    assertThat(a.isOpen()).isFalse();
  }

  @Test
  void onlySealedResponsesConfirmAClockThatTheChainContradicts() {
    start(2, Map.of("KMS_DATA_DIR", "/data"));
    cluster.pass(MINUTE.multipliedBy(2));
    cluster.lag(a, 8);
    // The Date header of /status still arrives, and agrees with the node's clock.
    front(b, (request, body) -> {}, "/sync");
    a.kill();
    a.start();

    cluster.pass(MINUTE);
    assertThat(cluster.status(a).at("/node/reason").asString()).isEqualTo(Reason.CLOCK_SKEW.code());

    front(b, (request, body) -> {});
    cluster.awaitServing(a);
  }

  @Test
  void outdatedMemberCountsAsDownUntilItIsUpgraded() {
    start(3, Map.of("KMS_DATA_DIR", "/data"));
    Machine c = cluster.machines().get(2);
    c.equipWith(SimulatedTee::outdated);
    c.kill();
    c.start();
    cluster.pass(MINUTE);

    assertThat(a.node().catchUp().members().orElseThrow().legacy()).isEmpty();
    assertThat(cluster.status(a).at("/node/findings").toString())
        .contains("member_outdated", c.wallet().address(), "2.0.0 first");
    DataCalls.ok(cluster.put(a, "lock", "mine", true));
    assertThat(DataCalls.ok(cluster.get(a, "lock", false)).path("fresh").asBoolean()).isTrue();
    assertThat(cluster.put(c, "outdated", "x", false).status()).isEqualTo(503);
    cluster.pass(MINUTE);
    assertThat(cluster.getOwn(a, "outdated").status()).isEqualTo(404);
    assertThat(History.contents(c)).noneSatisfy((key, record) -> assertThat(key).endsWith("lock"));
    cluster.isolate(List.of(b));
    assertThat(cluster.put(a, "plain", "x", false).status()).isEqualTo(503);

    cluster.reconnect();
    c.equipWith(tee -> tee);
    restart(c);
    assertThat(cluster.status(a).toString()).doesNotContain("member_outdated");
    cluster.isolate(List.of(b));
    DataCalls.ok(cluster.put(a, "plain", "x", false));
  }

  @Test
  void underRequiredAttestationANativeMemberIsNotAskedForTheSecretAndDoesNotCount() {
    cluster = new ChangingCluster(1, 0, Map.of());
    cluster.nodes().chain().setHash(TestSecrets.secret(3).hash());
    a = enclave(and(OPENS_EMPTY, Map.of("MASTER_SECRET_HEX", "03".repeat(32))));
    a.start();
    cluster.nodes().becomes(a::isOpen);

    KeylessMember keyless = keyless(Disguise.NATIVE);

    assertThat(keyless.askedTypes()).contains("delta").doesNotContain("master_secret_request");
    assertThat(a.node().catchUp().members().orElseThrow().legacy()).isEmpty();
  }

  @Test
  void outdatedNodeIsNotTakenForANativeOneThatAsksForTheSecret() {
    start(3, Map.of());
    Machine outdated = cluster.add();
    outdated.equipWith(SimulatedTee::outdated);
    outdated.start();
    cluster.pass(MINUTE);

    assertThat(outdated.offeredSecret()).isEmpty();
  }

  @Test
  void statusThatHidesEveryExtensionFromTheStartTurnsNothingOff() {
    start(3, Map.of());
    front(
        b,
        (request, body) -> {
          if (body.at("/node/protocol") instanceof ArrayNode names) {
            names.removeAll();
          }
        });
    restart(a);

    DataCalls.ok(cluster.put(a, WALLET, "key", false));
    assertThat(cluster.put(a, WALLET, "other", false).status()).isEqualTo(409);
    assertThat(a.node().catchUp().members().orElseThrow().legacy()).isEmpty();
  }

  @Test
  void forgedStatusDoesNotEndTheWaitForRemovedMembersThatStillServe() {
    start(3, Map.of("CHAIN_MAX_AGE_SECONDS", "120"));
    Machine c = cluster.machines().get(2);
    for (Machine removed : List.of(a, b)) {
      cluster.stall(removed, FOREVER);
      front(
          removed,
          (request, body) -> {
            body.withObjectProperty("node").put("reason", Reason.NOT_REGISTERED.code());
            body.withObjectProperty("chain").put("block", 1_000_000);
          },
          "/sync");
      cluster.remove(removed);
    }
    cluster.pass(MINUTE);

    assertThat(a.isOpen()).isTrue();
    assertThat(cluster.put(c, "lock", "c", true).status()).isEqualTo(503);
  }

  @Test
  void removedMembersThatSignTheirRemovalAreNotWaitedFor() {
    start(3, Map.of("CHAIN_MAX_AGE_SECONDS", "600"));
    Machine c = cluster.machines().get(2);
    for (Machine removed : List.of(a, b)) {
      front(removed, (request, body) -> {}, "/sync");
      cluster.remove(removed);
    }
    cluster.pass(MINUTE);

    DataCalls.ok(cluster.put(c, "lock", "c", true));
  }

  private void start(int size, Map<String, String> settings) {
    cluster = new ChangingCluster(1, size, settings);
    a = cluster.machines().get(0);
    b = cluster.machines().get(1);
  }

  private Machine enclave(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("KMS_PEER_SIGNER", SimulatedEnclaves.SIGNER);
    return cluster.nodes().add(SimulatedEnclaves.demanding(SimulatedEnclaves.trusting(settings)));
  }

  private KeylessMember keyless(Disguise disguise) {
    KeylessMember member =
        new KeylessMember(cluster.add(), cluster.nodes(), disguise, new Chance(1));
    cluster.pass(MINUTE);
    return member;
  }

  private void restart(Machine node) {
    node.kill();
    node.start();
    cluster.awaitSettled();
    cluster.pass(Duration.ofSeconds(15));
  }

  /**
   * Lets {@code edit} change the node's public documents, and refuses the {@code blocked} paths.
   */
  private void front(Machine node, BiConsumer<Request, ObjectNode> edit, String... blocked) {
    Network.Front front =
        new Network.Front() {
          @Override
          public void answer(String from, Request request, Consumer<Answer> answer) {
            if (List.of(blocked).contains(request.url().getPath())) {
              answer.accept(new Answer(new Head(503, Map.of()), new byte[0]));
            } else if (request.body().isPresent()) {
              node.answer(from, request, answer);
            } else {
              node.answer(from, request, real -> answer.accept(edited(request, real)));
            }
          }

          private Answer edited(Request request, Answer real) {
            ObjectNode body = StrictJson.object(new String(real.body(), StandardCharsets.UTF_8));
            edit.accept(request, body);
            return new Answer(real.head(), Json.bytes(body));
          }
        };
    cluster.nodes().network().intercept(node, front);
  }
}
