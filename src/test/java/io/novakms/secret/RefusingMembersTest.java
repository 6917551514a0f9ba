package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.testing.Members;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node may say that it merely waits only if the refusal will end without an operator. */
class RefusingMembersTest {
  private static final Peer MEMBER = Members.peer(Members.wallet(2), Members.KEY, "https://kms-2");
  private static final SecretHash HASH = new SecretHash("ab".repeat(32));

  private final Map<Wallet, PeerStatus> statuses = new HashMap<>();
  private final RefusingMembers members = new RefusingMembers(peers -> statuses);

  @ParameterizedTest
  @CsvSource({
    "503, unverified, awaiting_chain, 10, true",
    "503, verified, awaiting_secret, 10, true",
    "503, unverified, awaiting_secret, 10, false",
    "503, verified, chain_unreachable, 9, false",
    "503, none, starting, 10, false",
    "403, verified, awaiting_chain, 9, true",
    "403, verified, awaiting_chain, 10, false",
    "403, none, starting, 9, false"
  })
  void nodeWaitsOnlyForAHolderThatIsStartingOrBehind(
      int refusal, String holding, String reason, long block, boolean waits) {
    report(holding, reason, block);

    RefusingMembers.Statements statements = ask(refusal, 10);

    assertThat(statements.awaited().isPresent()).isEqualTo(waits);
    assertThat(statements.mayHoldSecret()).isEqualTo(!holding.equals("none"));
  }

  @Test
  void memberThatIsAlwaysOneBlockBehindIsNotAwaitedForever() {
    report("verified", "", 9);
    assertThat(ask(403, 10).awaited()).isPresent();

    report("verified", "", 10);
    assertThat(ask(403, 11).awaited()).isEmpty();
  }

  @Test
  void memberWithoutAStatusIsNotAwaited() {
    assertThat(ask(503, 10).awaited()).isEmpty();
  }

  private void report(String holding, String reason, long block) {
    String status =
        """
        {"node": {"master_secret_initialized": %s, "master_secret": {"holding": "%s"},
                  "reason": "%s"},
         "chain": {"block": %s}}
        """
            .formatted(!holding.equals("none"), holding, reason, block);
    statuses.put(MEMBER.wallet(), PeerStatus.of(StrictJson.object(status)));
  }

  private RefusingMembers.Statements ask(int refusal, long ownBlock) {
    PeerSet peers =
        new PeerSet(
            Map.of(MEMBER.wallet(), MEMBER),
            Map.of(),
            Set.of(),
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(new ChainBlock(ownBlock, "0x" + "cd".repeat(32), Instant.EPOCH)),
            PeerSet.NONE.refreshedAt());
    return members.ask(HASH, Map.of(MEMBER.wallet(), refusal), peers);
  }
}
