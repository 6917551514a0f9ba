package io.novakms.secret;

import static io.novakms.testing.Members.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig.Continuity;
import io.novakms.disk.FileDisk;
import io.novakms.disk.TestFiles;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.SecretHolding;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerStatus.SecretState;
import io.novakms.registry.Member;
import io.novakms.testing.FakeChain;
import io.novakms.testing.FakeTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.ReportedStatus;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What one node of three, which has no secret, does while the chain shows no hash. */
class SecretBootstrapTest {
  private static final Member SELF = member(1);
  private static final Wallet SECOND = Members.wallet(2);
  private static final Wallet THIRD = Members.wallet(3);
  private static final SecretHash LOST = TestSecrets.secret(7).hash();

  private final ManualTime time = new ManualTime();
  private final MasterSecretHolder holder = new MasterSecretHolder();
  private final FakeChain chain = new FakeChain();
  private final Map<Wallet, PeerStatus> statuses = new HashMap<>();
  @TempDir private Path data;
  private boolean isInterrupted;
  private SecretContinuity continuity;
  private SecretBootstrap bootstrap;

  @BeforeEach
  void startAmongEmptyNodes() throws IOException {
    statuses.put(SECOND, says(SecretState.UNINITIALIZED));
    statuses.put(THIRD, says(SecretState.UNINITIALIZED));
    start(TestSettings.FOLLOWS_CHAIN);
  }

  @Test
  void nodeWarnsOnceAHolderHasNotSetItsHashInTime() {
    statuses.put(SECOND, says(SecretState.SEEDED));
    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);
    time.advance(GenerationRule.PATIENCE.minusNanos(1));
    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);
    time.advance(Duration.ofNanos(1));
    assertThat(advance()).isEqualTo(Reason.AWAITING_HOLDER);
    assertThat(chain.submitted).isEmpty();
  }

  @Test
  void eachHolderHasTimeOfItsOwn() {
    statuses.put(SECOND, says(SecretState.SEEDED));
    advance();
    time.advance(GenerationRule.PATIENCE);
    statuses.put(THIRD, statuses.remove(SECOND));

    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);
  }

  @Test
  void nodeMakesASecretWhereNoOtherHasOne() {
    assertThat(advance()).isEqualTo(Reason.AWAITING_CHAIN);
    assertThat(chain.submitted).containsExactly(holder.secret().orElseThrow().hash());
  }

  @ParameterizedTest
  @CsvSource({
    "NONE, NONE, true, AWAITING_CHAIN",
    "NONE, UNKNOWN, false, AWAITING_CHAIN",
    "NONE, UNKNOWN, true, AWAITING_BOOTSTRAP",
    "UNKNOWN, UNKNOWN, false, AWAITING_BOOTSTRAP",
    "NONE, UNREADABLE, false, SECRET_NEEDS_CONSENT",
    "NONE, EARLIER, false, SECRET_NEEDS_CONSENT"
  })
  void secretIsGeneratedOnlyIfEnoughMembersHoldNone(
      SecretHolding second, SecretHolding third, boolean asks, Reason expected) throws IOException {
    start(new Continuity(asks, false, Optional.empty()));
    statuses.put(SECOND, withoutSecret(second));
    statuses.put(THIRD, withoutSecret(third));

    assertThat(advance()).isEqualTo(expected);
    assertThat(chain.submitted).hasSize(expected == Reason.AWAITING_CHAIN ? 1 : 0);
  }

  @Test
  void neitherAStrangerAtAMembersUrlNorAStatusWithoutTheSecretCounts() {
    ReportedStatus stranger = ReportedStatus.serving(false).wallet(Members.wallet(9));
    statuses.put(SECOND, stranger.secret(SecretState.UNINITIALIZED).status());
    ObjectNode bare = JsonNodeFactory.instance.objectNode();
    ObjectNode node = bare.putObject("node");
    statuses.put(THIRD, PeerStatus.of(bare));
    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);

    node.put("master_secret_initialized", false);
    statuses.put(THIRD, PeerStatus.of(bare));
    assertThat(advance()).isEqualTo(Reason.AWAITING_CHAIN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "journal-70997970c51812dc-2518c46a00112233-000000000001.segment",
        "former-1798286400000-journal-70997970c51812dc-2518c46a00112233-000000000001.segment",
        "custody-2518c46a00112233.json",
        "backup-20261226-120000-000-2518c46a.backup"
      })
  void fileOfAnEarlierSecretPreventsGeneratingUntilAnOperatorAllowsIt(String file)
      throws IOException {
    Files.createFile(data.resolve(file));
    start(TestSettings.FOLLOWS_CHAIN);
    assertThat(advance()).isEqualTo(Reason.SECRET_NEEDS_CONSENT);
    assertThat(continuity.standing().holding()).isEqualTo(SecretHolding.EARLIER);

    continuity.choice().allowNew();

    assertThat(advance()).isEqualTo(Reason.AWAITING_CHAIN);
  }

  @Test
  void consentDoesNotReplaceTheWordOfTheMembers() {
    statuses.remove(SECOND);
    statuses.put(THIRD, withoutSecret(SecretHolding.UNREADABLE));
    continuity.choice().allowNew();

    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);
  }

  @Test
  void nodeWithAnOriginNeverGenerates() throws IOException {
    start(new Continuity(false, false, Optional.of(LOST)));

    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);
    assertThatThrownBy(continuity.choice()::allowNew).hasMessageContaining("KMS_SECRET_ORIGIN");
  }

  @Test
  void nodeWithAnOriginDoesNotOfferAnotherSecret() throws IOException {
    holder.loaded(TestSecrets.secret(1));
    start(new Continuity(false, false, Optional.of(LOST)));

    advance();

    assertThat(chain.submitted).isEmpty();
  }

  @Test
  void chosenHashIsOfferedWithoutItsSecretForOneHour() {
    continuity.choice().use(LOST);
    advance();
    assertThat(continuity.standing().holding()).isEqualTo(SecretHolding.EARLIER);

    statuses.clear();
    time.advance(SecretChoice.KEPT);
    advance();

    assertThat(chain.submitted).containsExactly(LOST);
  }

  @Test
  void interruptedSearchMakesNoSecret() {
    isInterrupted = true;

    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(holder.secret()).isEmpty();
    assertThat(chain.submitted).isEmpty();
  }

  private void start(Continuity settings) throws IOException {
    continuity =
        new SecretContinuity(
            holder,
            new SecretHistory(
                holder, Optional.empty(), Optional.of(TestFiles.lane(new FileDisk(data)))),
            new SecretChoice(true, settings, time));
    FakeTee tee = new FakeTee(Members.wallet(1), KEY);
    bootstrap =
        new SecretBootstrap(
            holder, tee, chain, continuity, this::search, TestHandovers.off().origins(), time);
  }

  private Reason advance() {
    PeerSet peers =
        ListedPeers.of(Members.snapshot(1, Optional.empty(), SELF, member(2), member(3)));
    return bootstrap.advance(SELF, peers, Optional::of).reason();
  }

  private Map<Wallet, PeerStatus> search(PeerSet peers) throws InterruptedException {
    if (isInterrupted) {
      throw new InterruptedException();
    }
    return statuses;
  }

  /** Returns the status of a node of release 1.1.0. */
  private static PeerStatus says(SecretState state) {
    return ReportedStatus.serving(false).secret(state).status();
  }

  private static PeerStatus withoutSecret(SecretHolding holding) {
    return ReportedStatus.serving(false).holding(SecretState.UNINITIALIZED, holding).status();
  }

  private static Member member(int number) {
    Wallet wallet = Members.wallet(number);
    return Members.member(wallet, KEY, "https://node-" + number + ".example");
  }
}
