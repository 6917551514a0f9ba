package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.ANY_KEY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.StoredValues;
import io.novakms.crypto.SyncMac;
import io.novakms.journal.NodeJournal;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.RotationRequest;
import io.novakms.message.RotationRequest.Action;
import io.novakms.model.AppId;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.store.Stamping;
import io.novakms.tee.SealedSecrets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the old secret and a removed node's keys and disk are worth after a rotation. Each test also
 * shows that its attempt would work with the right secret, or with the operator's consent.
 */
@Tag("ci")
class StolenSecretTest {
  private static final int OK = 200;
  private static final int FORBIDDEN = 403;

  private final ChangingCluster cluster = new ChangingCluster(1, 4, ANY_KEY);
  private final Rotator rotator = new Rotator(cluster);
  private final Machine member = cluster.members().get(0);
  private final Machine removed = cluster.members().get(3);
  private final AppId app = cluster.app().app();
  private final StoredValues values = new StoredValues(CryptoProviders.available());
  private MasterSecret stolen;
  private SecretHash rotated;

  @BeforeEach
  void nodeIsCompromisedAndRemovedAndTheSecretIsRotated() {
    stolen = MasterSecret.of(InsecureSecretAccess.bytes(secretOf(removed)));
    assertThat(cluster.put(member, "before", "old value", false).isOk()).isTrue();
    cluster.isolate(List.of(removed));
    cluster.remove(removed);
    cluster.pass(Rotator.NOTICE);
    cluster.awaitSettled();
    forgeRecord("planted");
    rotated = rotator.rotate(member);
    assertThat(cluster.put(member, "after", "new value", false).isOk()).isTrue();
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void removedNodeNeverLearnsTheNewGeneration() {
    cluster.reconnect();
    cluster.pass(Duration.ofMinutes(2));
    SealedSecrets keystore = removed.sealedSecrets().orElseThrow();
    TeePublicKey key = new SecretSealing(CryptoProviders.available()).requestKeys().publicKey();
    ObjectNode request =
        new MasterSecretRequest(
                Optional.empty(), key, Optional.empty(), Optional.empty(), Optional.empty())
            .toJson();

    assertThat(keystore.latest()).contains(stolen);
    assertThat(keystore.candidates()).isEmpty();
    assertThat(sync(removed, request, Optional.empty())).isEqualTo(FORBIDDEN);
    assertThat(sync(cluster.members().get(1), request, Optional.empty())).isEqualTo(OK);
  }

  @Test
  void oldSecretDerivesOldKeysButNotNewOnes() {
    String derived = Base64.getEncoder().encodeToString(stolen.keys().derive(app, "disk", "", 32));

    assertThat(rotator.derive(member, 0)).isEqualTo(derived);
    assertThat(rotator.derive(member, 1)).isNotEqualTo(derived);
  }

  @Test
  void oldSecretDecryptsOldValuesButNotNewOnes() {
    assertThat(values.open(stolen.keys().dataKey(app), ciphertext("before")))
        .asString(UTF_8)
        .isEqualTo("old value");
    assertThatThrownBy(() -> values.open(stolen.keys().dataKey(app), ciphertext("after")))
        .isInstanceOf(DecryptionException.class);
  }

  @Test
  void oldSyncKeyIsRefusedEvenWithTheWalletOfAMember() {
    cluster.reconnect();
    ObjectNode request = new RotationRequest(Action.STATUS, Optional.empty()).toJson();
    Optional<SyncMac> oldKey = Optional.of(stolen.keys().syncMac());
    Optional<SyncMac> newKey = Optional.of(secretOf(member).keys().syncMac());
    Machine other = cluster.members().get(1);

    assertThat(sync(removed, request, oldKey)).isEqualTo(FORBIDDEN);
    assertThat(sync(other, request, oldKey)).isEqualTo(FORBIDDEN);
    assertThat(sync(other, request, newKey)).isEqualTo(OK);
  }

  @Test
  void plantedJournalIsNotRead() {
    removed.kill();
    member.kill();
    member.disk().overwriteWith(removed.disk());

    member.start();
    cluster.awaitSettled();
    cluster.pass(Duration.ofMinutes(5));

    assertThat(cluster.get(member, "planted", false).status()).isEqualTo(404);
    assertThat(cluster.get(member, "after", false).isOk()).isTrue();
  }

  @Test
  void journalsPlantedOnAllDisksKeepTheNodesClosedUntilTheOperatorConsents() {
    cluster.machines().forEach(Machine::kill);
    cluster.members().forEach(node -> node.disk().overwriteWith(removed.disk()));

    cluster.members().forEach(Machine::start);
    allClose(Reason.JOURNAL_NEEDS_CONSENT);
    cluster.pass(Duration.ofMinutes(5));
    assertThat(cluster.members()).noneMatch(Machine::isOpen);

    for (Machine node : cluster.members()) {
      node.process().execute(() -> node.node().journal().ifPresent(NodeJournal::readOlderJournal));
    }
    // The planted journals are also older than the noted ones, which needs a consent of its own.
    cluster.nodes().becomes(() -> member.isClosedFor(Reason.JOURNAL_LOST));
    new Remedies(cluster).lost(member, "self");
    cluster.nodes().becomes(member::isOpen);
    assertThat(cluster.getOwn(member, "planted").isOk()).isTrue();
  }

  @Test
  void oldHashOnTheChainClosesTheNodesUntilTheNextResetRestoresTheNewOne() {
    cluster.nodes().chain().setHash(stolen.hash());
    allClose(Reason.SECRET_ROLLED_BACK);
    member.cutPower();
    member.start();
    allClose(Reason.SECRET_ROLLED_BACK);

    assertThat(rotator.reset()).isEqualTo(rotated);
    rotator.awaitServing(rotated);
    assertThat(cluster.get(member, "after", false).isOk()).isTrue();
  }

  /** Writes a value that no app has written into the removed node's journal. */
  private void forgeRecord(String key) {
    byte[] forged = values.seal(stolen.keys().dataKey(app), "forged".getBytes(UTF_8));
    cluster
        .nodes()
        .within(
            removed.process(),
            () ->
                removed.node().store().under(stolen.hash()).put(app, key, forged, 0, Stamping.ANY));
    cluster.pass(Duration.ofSeconds(1));
  }

  /** Returns the status of a request to the member, sent with the keys of {@code sender}. */
  private int sync(Machine sender, ObjectNode request, Optional<SyncMac> mac) {
    return cluster.nodes().syncStatus(sender, member, request, mac);
  }

  private byte[] ciphertext(String key) {
    return member.node().store().under(rotated).get(app, key).orElseThrow().ciphertext();
  }

  private static MasterSecret secretOf(Machine node) {
    return Rotator.served(node).orElseThrow().secret();
  }

  private void allClose(Reason reason) {
    cluster
        .nodes()
        .becomes(() -> cluster.members().stream().allMatch(node -> node.isClosedFor(reason)));
  }
}
