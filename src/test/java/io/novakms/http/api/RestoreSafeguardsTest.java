package io.novakms.http.api;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;

import io.novakms.auth.CallerKind;
import io.novakms.http.guard.PersonGuard.OperatorRequest;
import io.novakms.journal.BackupSource;
import io.novakms.journal.BackupTransfers;
import io.novakms.store.TestStores;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.PersonBeans;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.trust.TrustEvent;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The upload of an incomplete backup to a node whose journal is damaged and unread. */
class RestoreSafeguardsTest {
  private final GuardedNode guarded = new GuardedNode(Map.of());
  private final TestNode node = guarded.node;
  private final TestCaller operator = guarded.newCaller(CallerKind.PERSON);
  private final BackupChunks chunks = new PersonBeans(node.graph).chunks();
  private final byte[] backup = incompleteBackup();

  @Test
  void mergeIsRefused() {
    findDamage();

    Answer response = upload(chunk(0, backup.length).put("merge", true));

    assertStatus(response, 409, "an incomplete backup cannot replace it");
  }

  @Test
  void checkWithoutAMergeIsAllowed() {
    findDamage();

    assertOk(upload(chunk(0, backup.length)));
  }

  @Test
  void laterChunkIsNotReadAsTheBeginningOfABackup() {
    int half = backup.length / 2;
    Answer first = upload(chunk(0, half).put("merge", true));
    String transfer = operator.open(first.body()).get("transfer").asString();
    findDamage();

    assertOk(upload(chunk(half, backup.length - 1).put("merge", true).put("transfer", transfer)));
  }

  private void findDamage() {
    node.graph.trust().apply(TrustEvent.Simple.DAMAGE_FOUND);
  }

  private byte[] incompleteBackup() {
    TestStores.put(node.store, GuardedNode.APP, "k", new byte[1_000], 0);
    BackupSource source =
        new BackupSource(
            node.secret.secret(),
            node.store.under(node.secret.hash()),
            guarded.time.instant(),
            Optional.of("a member did not answer"));
    BackupTransfers transfers = node.graph.transfers();
    return transfers.download(source.secret(), transfers.beginDownload(source), 0).bytes();
  }

  private ObjectNode chunk(int from, int to) {
    return object()
        .put("offset", from)
        .put("data", Base64.getEncoder().encodeToString(Arrays.copyOfRange(backup, from, to)))
        .put("last", to == backup.length);
  }

  private Answer upload(ObjectNode chunk) {
    return guarded.asAdmin(
        operator,
        chunk,
        request -> chunks.upload(new OperatorRequest(request.body(), request.audit())));
  }
}
