package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** When a node may skip the wait for the members' journals, and what its errors advise. */
class MemberJournalsTest {
  private static final TeePublicKey KEY =
      TeeKeys.generate(CryptoProviders.available()).envelopeKeys().publicKey();
  private static final Peer PEER = Members.peer(Members.wallet(2), KEY, "https://kms-2.example");
  private static final Probe FORGED = probe("\"journal_state\":\"off\"");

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

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void closedMemberIsNamedInTheCommandUnlessItIsStarting(boolean isStarting, boolean isNamed) {
    Peer closed = Members.peer(Members.wallet(3), KEY, "https://kms-3.example");
    Map<Wallet, Probe> probes =
        Map.of(
            PEER.wallet(), probe("\"service_available\":true,\"vouches\":false"),
            closed.wallet(), probe("\"starting\":" + isStarting));
    MemberJournals known =
        new MemberJournals(
            () -> Members.peers(PEER, closed),
            wallet -> Optional.of(probes.get(wallet)),
            () -> false);

    String command = "'nova-kms node lost " + closed.wallet() + " --node " + PEER.url() + "'";
    assertThat(known.awaitedConsent().contains(command)).isEqualTo(isNamed);
  }

  private static Probe probe(String fields) {
    return new Probe(
        OptionalInt.of(200),
        Duration.ZERO,
        Instant.EPOCH,
        Optional.of(PeerStatus.of(StrictJson.object("{\"node\":{" + fields + "}}"))),
        Optional.empty());
  }

  private static ObjectNode stating(boolean keepsJournal) {
    ObjectNode response = JsonNodeFactory.instance.objectNode();
    HolderStatement.add(response, new HolderStatement.State(keepsJournal, true));
    return response;
  }
}
