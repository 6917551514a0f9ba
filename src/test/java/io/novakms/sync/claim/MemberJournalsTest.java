package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** When a node without a journal may skip the wait for the other members' journals. */
class MemberJournalsTest {
  private static final Peer PEER =
      Members.peer(
          Members.wallet(2),
          TeeKeys.generate(CryptoProviders.available()).envelopeKeys().publicKey(),
          "https://kms-2.example");
  private static final Probe FORGED =
      new Probe(
          OptionalInt.of(200),
          Duration.ZERO,
          Instant.EPOCH,
          Optional.of(PeerStatus.of(StrictJson.object("{\"node\":{\"journal_state\":\"off\"}}"))),
          Optional.empty());

  private final MemberJournals journals =
      new MemberJournals(() -> Members.peers(PEER), wallet -> Optional.of(FORGED), () -> false);

  @Test
  void unsignedStatusDoesNotRuleOutAJournal() {
    assertThat(journals.mayExist()).isTrue();
  }

  @Test
  void latestSealedResponseDecides() {
    journals.told(PEER, stating(false));
    assertThat(journals.mayExist()).isFalse();

    journals.told(PEER, stating(true));
    assertThat(journals.mayExist()).isTrue();
  }

  @Test
  void memberThatWentBackToAnOlderReleaseMayKeepAJournal() {
    journals.told(PEER, stating(false));
    journals.told(PEER, JsonNodeFactory.instance.objectNode());

    assertThat(journals.mayExist()).isTrue();
  }

  private static ObjectNode stating(boolean keepsJournal) {
    ObjectNode response = JsonNodeFactory.instance.objectNode();
    HolderStatement.add(response, new HolderStatement.State(keepsJournal, true));
    return response;
  }
}
