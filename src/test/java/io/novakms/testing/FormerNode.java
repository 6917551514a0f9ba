package io.novakms.testing;

import static io.novakms.store.TestStores.recordsOf;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.StoredValues;
import io.novakms.message.RecordData;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.RegisteredApps.Standing;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.BatchLimit;
import io.novakms.store.ChangeBatch;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.sync.MergeStats;
import io.novakms.sync.RecordIntake;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A model of a node of the first release (commit f8079c2), as a peer of a node of this build. It
 * has no threads, no sockets and no time of its own, so that any harness can move it.
 *
 * <ul>
 *   <li>It names {@code snapshot_page} and {@code delta_epoch}, and knows no other extension.
 *   <li>It answers a write as soon as it has it itself, and pushes it later: to each peer again
 *       until that has taken it.
 *   <li>It remembers deletions and expired values, and nothing over a restart.
 *   <li>Drained, it takes no more writes, and answers other nodes.
 * </ul>
 */
public final class FormerNode {
  /** What it names under {@code node.protocol}. */
  public static final List<String> PROTOCOL = List.of("snapshot_page", "delta_epoch");

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final int BATCH = 500;
  private static final BatchLimit ALL =
      new BatchLimit(Integer.MAX_VALUE, Long.MAX_VALUE, record -> 0);
  private static final KmsConfig.Store LIMITS =
      new KmsConfig.Store(
          1L << 24, 1L << 30, 0, 1 << 20, Duration.ofDays(1), Duration.ofSeconds(30));

  private final Wallet wallet;
  private final VerifiedSecret secret;
  private final Clock clock;
  private final SecureRandom random;
  private final StoredValues values;
  private final SecretSealing sealing;
  private final Map<Wallet, Long> positions = new HashMap<>();
  private DataStore store;
  private RecordIntake intake;

  /** Whether its gate is closed to all. */
  public boolean closed;

  /** Whether its operator drained it. */
  public boolean drained;

  /**
   * A node without data.
   *
   * @param secret was given to it by its operator
   * @param clock stamps its writes
   */
  public FormerNode(
      Wallet wallet,
      VerifiedSecret secret,
      Clock clock,
      CryptoProviders crypto,
      SecureRandom random) {
    this.wallet = wallet;
    this.secret = secret;
    this.clock = clock;
    this.random = random;
    this.values = new StoredValues(crypto);
    this.sealing = new SecretSealing(crypto);
    restart();
  }

  /** A new process, with nothing in its memory but its seed. */
  public void restart() {
    positions.clear();
    store = TestStores.inMemory(wallet, StoreLimits.of(LIMITS), clock, random);
    intake =
        new RecordIntake(
            store,
            values,
            LIMITS,
            clock,
            (apps, member) ->
                apps.stream().collect(Collectors.toMap(app -> app, app -> Standing.REGISTERED)),
            () -> {});
    intake.takeOnly(secret);
  }

  public Wallet wallet() {
    return wallet;
  }

  /** Writes a value for {@code ttlMs}, 0 for ever, as an app would have it do. */
  public DataRecord put(AppId app, String key, String value, long ttlMs) {
    byte[] plain = value.getBytes(StandardCharsets.UTF_8);
    return TestStores.put(store, app, key, values.seal(secret.keys().dataKey(app), plain), ttlMs);
  }

  /** Deletes a value, where there is one. */
  public void delete(AppId app, String key) {
    TestStores.delete(store, app, key);
  }

  /** The value of {@code key}; empty where there is none. */
  public Optional<String> get(AppId app, String key) {
    return recordsOf(store)
        .get(app, key)
        .map(found -> values.open(secret.keys().dataKey(app), found.ciphertext()))
        .map(plain -> new String(plain, StandardCharsets.UTF_8));
  }

  /** When what it has of {@code key} was written or deleted; 0 where it has nothing. */
  public long updatedAtMs(AppId app, String key) {
    return store.feed().after(ChangeFeed.START, ALL).changes().stream()
        .filter(change -> change.app().equals(app) && change.record().key().equals(key))
        .mapToLong(change -> change.record().updatedAtMs())
        .max()
        .orElse(0);
  }

  /** What {@code GET /status} answers. */
  public ObjectNode status() {
    ObjectNode status = JSON.objectNode();
    ObjectNode node = status.putObject("node");
    node.put("tee_wallet", wallet.address()).put("is_operator", true);
    node.put("service_available", !closed && !drained).put("master_secret_initialized", true);
    node.put("reason", closed ? "awaiting_snapshot" : drained ? "drained" : null);
    node.putObject("master_secret").put("state", "seeded").putNull("synced_from");
    node.put("boot_epoch", store.feed().epoch().toString());
    PROTOCOL.forEach(node.putArray("protocol")::add);
    status.putObject("data_store").put("total_keys", store.totals().values());
    return status;
  }

  /**
   * Pushes the next batch to {@code peer}.
   *
   * @param send delivers the body, and says whether the peer took it
   * @return whether there was anything to send, and it was taken
   */
  public boolean push(Wallet peer, Predicate<ObjectNode> send) {
    long from = positions.getOrDefault(peer, ChangeFeed.START);
    ChangeBatch batch =
        store.feed().after(from, peer::equals, new BatchLimit(BATCH, 1 << 20, record -> 1000));
    ObjectNode body = JSON.objectNode().put("type", "delta").put("sender_wallet", wallet.address());
    body.set("data", RecordData.of(batch.changes()).json());
    body.put("tell_epoch", true);
    if (!batch.changes().isEmpty() && !send.test(body)) {
      return false;
    }
    positions.put(peer, batch.position());
    return !batch.changes().isEmpty();
  }

  /**
   * Answers a peer's request.
   *
   * @throws KmsException UNAVAILABLE where it is closed, BAD_REQUEST where it does not know the
   *     type
   */
  public ObjectNode answer(Wallet from, ObjectNode request) {
    if (closed) {
      throw new KmsException(Kind.UNAVAILABLE, "the service is not available");
    }
    ObjectNode answer = JSON.objectNode().put("status", "ok");
    switch (request.path("type").asText()) {
      case "delta" -> {
        String epoch = store.feed().epoch().toString();
        MergeStats merged = intake.take(secret, new RecordData(request.path("data")), from);
        answer.put("total", merged.total()).put("merged", merged.merged());
        answer.put("skipped", merged.total() - merged.merged() - merged.rejected());
        answer.put("rejected", merged.rejected()).putObject("skip_reasons");
        if (request.path("tell_epoch").asBoolean()) {
          answer.put("epoch", epoch);
        }
      }
      case "snapshot_page" -> page(request, answer);
      case "snapshot_request" ->
          answer.set(
              "data", RecordData.of(store.feed().after(ChangeFeed.START, ALL).changes()).json());
      case "master_secret_request" -> {
        TeePublicKey receiver = TeePublicKey.parse(request.path("ecdh_pubkey").asText());
        answer.set("sealed", sealing.seal(receiver, secret.secret()).toJson());
      }
      default -> throw new KmsException(Kind.BAD_REQUEST, "unknown type");
    }
    return answer;
  }

  private void page(ObjectNode request, ObjectNode answer) {
    String epoch = store.feed().epoch() + ":";
    String cursor = request.path("cursor").asText("");
    long from =
        cursor.startsWith(epoch)
            ? Long.parseLong(cursor.substring(epoch.length()))
            : ChangeFeed.START;
    int records = Math.min(BATCH, request.path("limit").asInt(BATCH));
    ChangeBatch page = store.feed().after(from, new BatchLimit(records, 1 << 20, record -> 1000));
    answer.set("data", RecordData.of(page.changes()).json());
    answer.put("next_cursor", page.more() ? epoch + page.position() : null);
    answer.put("epoch", store.feed().epoch().toString());
  }
}
