package io.novakms.http;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384;
import io.novakms.crypto.SecretSealing;
import io.novakms.message.DeltaRequest;
import io.novakms.message.LockPage;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.RecordData;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotRequest;
import io.novakms.model.AppId;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.store.TestStores;
import io.novakms.sync.DeltaHandler;
import io.novakms.sync.MasterSecretHandler;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.SyncService;
import io.novakms.sync.legacy.SnapshotHandler;
import io.novakms.sync.snapshot.SnapshotPageHandler;
import io.novakms.testing.ManualTime;
import io.novakms.testing.NoRotation;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What peers ask and are told, by the handlers themselves, is as {@code /openapi.json} says. */
class SyncMessagesTest {
  private static final AppId APP = AppId.of(49);

  private final CryptoProviders crypto = CryptoProviders.available();
  private final ManualTime time = new ManualTime();
  private final TestNode node =
      new TestNode(TestSettings.with(Map.of("SYNC_BATCH_SIZE", "1")), time, time, Runnable::run);
  private final TestCaller peer = new TestCaller(CallerKind.PEER, node);
  private final LiveAnswers answers = LiveAnswers.OF_THIS_BUILD;
  private final SyncService sync =
      new SyncService(
          Map.of(
              DeltaRequest.TYPE,
              new DeltaHandler(
                  new RecordIntake(
                      node.store,
                      node.values,
                      node.config.store(),
                      time,
                      Replica.ALL_APPS,
                      () -> {}),
                  node.store,
                  new KnownIncarnations(
                      node.tee::wallet,
                      node.store.feed()::epoch,
                      wallet -> true,
                      time,
                      Optional.empty(),
                      Optional.empty()),
                  () -> true),
              SnapshotRequest.TYPE,
              new SnapshotHandler(
                  node.store.feed(),
                  node.config.sync().maxPayloadBytes(),
                  hash -> true,
                  node.clock),
              SnapshotPageRequest.TYPE,
              new SnapshotPageHandler(
                  node.store.feed(), node.config.sync(), hash -> true, node.catchUp),
              MasterSecretRequest.TYPE,
              new MasterSecretHandler(
                  new SecretSealing(crypto), TestHandovers.off(), NoRotation::candidate)));

  @Test
  void wholeSnapshot() {
    store("a");
    TestStores.delete(node.store, APP, "a");
    store("b");

    assertThat(ask(request("snapshot_request")).path("data").path("49")).hasSize(2);
  }

  @Test
  void pagesOfASnapshot() {
    store("a");
    store("b");
    JsonNode first = ask(request("snapshot_page").putNull("cursor").put("limit", 1));
    assertThat(first.path("next_cursor").isString()).isTrue();

    JsonNode last =
        ask(request("snapshot_page").put("cursor", first.path("next_cursor").stringValue(null)));
    assertThat(last.path("next_cursor").isNull()).isTrue();
  }

  @Test
  void deltaWithRecordsThatAreTakenSkippedAndRejected() {
    store("a");
    JsonNode data = ask(request("snapshot_request")).path("data");
    ObjectNode delta = request("delta").put("tell_epoch", true).put("life", 7);
    delta.putObject("lives").put(peer.wallet().address(), 7);
    ObjectNode forged = data.path("49").get(0).asObject().deepCopy();
    forged.put("key", "forged").put("value", "00".repeat(40));
    delta.set("data", data);
    delta.withObjectProperty("data").withArrayProperty("49").add(forged);

    JsonNode acknowledged = ask(delta);

    assertThat(acknowledged.path("skipped").longValue()).isEqualTo(1);
    assertThat(acknowledged.path("rejected").longValue()).isEqualTo(1);
    assertThat(acknowledged.path("epoch").isString()).isTrue();
    assertThat(acknowledged.path("lives").path(peer.wallet().address()).longValue()).isEqualTo(7);
  }

  @Test
  void pageOfLocks() {
    ObjectNode request = LockPage.request(Optional.of("locks/1"));
    LockPage page =
        new LockPage(LockPage.Copy.BEHIND, RecordData.of(List.of()), Optional.of("locks/2"));

    answers.opened("POST", "/sync", request.toString(), page.toJson());

    assertThat(LockPage.after(request)).contains("locks/1");
    assertThat(LockPage.of(page.toJson())).isEqualTo(page);
  }

  @Test
  void masterSecret() {
    ObjectNode asked = request("master_secret_request");
    asked.put("ecdh_pubkey", new P384(crypto).generate().publicKey().hex());

    assertThat(ask(asked).path("sealed").size()).isEqualTo(3);
  }

  private void store(String key) {
    TestStores.put(
        node.store, APP, key, node.values.seal(node.secret.keys().dataKey(APP), new byte[] {1}), 0);
  }

  private ObjectNode request(String type) {
    return object().put("type", type).put("sender_wallet", peer.wallet().address());
  }

  private JsonNode ask(ObjectNode inner) {
    ObjectNode envelope = peer.seal(inner);
    Optional<String> mac = Optional.of(node.secret.syncMac().sign(envelope));
    JsonNode answer =
        sync.answer(
            new SyncRequest(node.secret, peer.wallet(), "", envelope, inner, mac, bytes -> {}));
    answers.opened("POST", "/sync", inner.toString(), answer);
    return answer;
  }
}
