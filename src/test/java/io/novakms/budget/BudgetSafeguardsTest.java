package io.novakms.budget;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static io.novakms.sync.claim.ClaimCluster.assertUndecided;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.message.ClaimRequest;
import io.novakms.message.DeltaRequest;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.policy.Budget;
import io.novakms.policy.Charge;
import io.novakms.signing.Signable;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.VectorClock;
import io.novakms.sync.Replica;
import io.novakms.sync.SkewedClock;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.sync.claim.ClaimNode;
import io.novakms.sync.claim.EventLoop;
import io.novakms.testing.Members;
import io.novakms.testing.Payments;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Charges and sweeps ledgers in a cluster of three, with wrong clocks and lost messages. */
class BudgetSafeguardsTest {
  private static final Budget BUDGET =
      new Budget("ether", BigInteger.valueOf(100), Duration.ofMinutes(1));
  private static final Wallet ADDRESS = Members.wallet(1);
  private static final Duration SKEW = Duration.ofSeconds(30);
  private static final Duration UNTIL_SWEPT = Duration.ofMinutes(62);

  private final ClaimCluster cluster = new ClaimCluster(3);
  private final EventLoop loop = cluster.loop;
  private final ClaimNode node = cluster.get(0);
  private final SkewedClock own = new SkewedClock(loop.time);
  private final SkewedClock majority = new SkewedClock(loop.time);
  private final SkewedClock chain = new SkewedClock(loop.time);
  private final LedgerClock clock = clock(SKEW);
  private final Ledgers ledgers = ledgers(node, clock);
  private final LedgerSweeper sweeper =
      new LedgerSweeper(node.registers, Replica.VALUES, clock, loop.time);

  @ParameterizedTest
  @CsvSource({"30001, 0, 0", "0, 0, 30001", "40000, 40000, 40000", "0, -30001, 0"})
  void clockOrBlockThatIsTooFarAheadChargesNothing(long ownMs, long majorityMs, long chainMs) {
    offset(ownMs, majorityMs, chainMs);
    assertUndecided(() -> charge(spending(1, 60)));

    offset(SKEW.toMillis(), 0, SKEW.toMillis());
    assertThat(charge(spending(2, 100))).isEqualTo(100);
  }

  @Test
  void blockMayBeFiveSecondsAheadHoweverSmallTheAllowedSkewIs() {
    offset(0, 0, 5_000);

    assertThat(charge(ledgers(node, clock(Duration.ofMillis(1))), spending(1, 60))).isEqualTo(60);
  }

  @Test
  void nodeThatMissedAChargeStillCountsIt() {
    chargeElsewhere(spending(1, 60));

    assertThatThrownBy(() -> charge(spending(2, 41))).isInstanceOf(BudgetExceededException.class);
    assertThat(charge(spending(2, 40))).isEqualTo(40);
  }

  @Test
  void onlyTransactionsWithTheSameChainAndNonceShareACharge() {
    byte[] chainAndNonce = BigInteger.ONE.shiftLeft(256).add(BigInteger.TWO).toByteArray();
    List<Signable> distinct =
        List.of(
            transaction(1, 2, 0),
            transaction(2, 2, 0),
            transaction(2, 1, 0),
            transaction(1, 1, 0),
            Signable.message(SigningAlgorithm.ED25519, chainAndNonce),
            Signable.message(SigningAlgorithm.SECP256K1, new byte[] {1}),
            Signable.message(SigningAlgorithm.SECP256K1, new byte[] {2}));

    assertThat(distinct)
        .map(signable -> charge(Spending.of(ADDRESS, signable, charges(10))))
        .containsOnly(10L);
    assertThat(charge(Spending.of(ADDRESS, transaction(1, 2, 7), charges(10)))).isZero();
  }

  @Test
  void freeRepetitionIsReleasedOnlyAfterAnotherWrite() {
    charge(spending(1, 60));
    cluster.drop(ClaimRequest.LEDGER_ACCEPT);

    assertThat(used()).isEqualTo(60);
    assertUndecided(() -> charge(spending(1, 60)));
  }

  @Test
  void amountOfZeroNeedsNoMajority() {
    cluster.drop(ClaimRequest.LEDGER_CLAIM);

    assertThat(charge(spending(1, 0))).isZero();
    assertUndecided(() -> charge(spending(1, 1)));
  }

  @Test
  void unreadableLedgerIsNeitherChargedNorDeleted() {
    store(ADDRESS, new byte[] {2, 0, 0});

    assertUndecided(() -> charge(spending(1, 1)));
    sweepAfter(UNTIL_SWEPT);
    assertThat(storedLedgers()).hasSize(1);
  }

  @Test
  void keyRecordIsNotSweptEvenIfItReadsAsAnEndedLedger() {
    KeyRecordName name = KeyRecordName.of("usage", APP);
    recordsOf(node.store).putKeyRecord(name, sealed(LedgerCodec.encode(new Ledger())));
    store(ADDRESS, LedgerCodec.encode(new Ledger()));

    sweepAfter(UNTIL_SWEPT);

    assertThat(storedLedgers()).containsExactly(name.key());
    assertThat(node.writes.counts().rounds()).as("one claim and its proposal").isEqualTo(2);
  }

  @Test
  void batchStartsNoFurtherKeyAfterAFailure() {
    store(ADDRESS, new byte[] {2, 0, 0});

    assertUndecided(chargeKeys(2).get(1)::get);

    assertThat(storedLedgers()).hasSize(1);
  }

  @Test
  void batchStartsNoFurtherKeyAfterThreeTimeouts() {
    cluster.delay(Duration.ofMillis(400));

    assertThat(chargeKeys(5))
        .map(attempt -> attempt.result().isPresent())
        .containsExactly(true, true, true, true, false);
  }

  @Test
  void concurrentCallersShareOneWriteAndGetTheirOwnResults() {
    long startMs = cluster.nowMs();
    List<Supplier<Long>> calls =
        Stream.of(10, 20, 80, 30)
            .map(amount -> loop.concurrently(() -> charge(spending(amount, amount))))
            .toList();

    assertThat(List.of(0, 1, 3)).map(i -> calls.get(i).get()).containsExactly(10L, 20L, 30L);
    assertThatThrownBy(calls.get(2)::get).isInstanceOf(BudgetExceededException.class);
    assertThat(used()).isEqualTo(60);
    assertThat(cluster.get(1).count(ClaimRequest.LEDGER_ACCEPT)).isEqualTo(2);
    assertThat(cluster.nowMs()).isEqualTo(startMs);
  }

  @Test
  void callerThatGaveUpWaitingDoesNotBlockItsKey() {
    SharedRounds<String, String> rounds =
        new SharedRounds<>(waiting(), TIMEOUT, key -> loop.pass(TIMEOUT.multipliedBy(2)));
    Supplier<List<String>> slow =
        loop.concurrently(
            () -> rounds.run("key", List.of("slow"), jobs -> List.of(String.join(",", jobs))));

    assertUndecided(() -> rounds.run("key", List.of("abandoned"), jobs -> jobs));

    assertThat(slow.get()).containsExactly("slow");
    assertThat(rounds.run("key", List.of("next"), jobs -> jobs)).containsExactly("next");
  }

  @Test
  void ledgerIsDeletedByTheFirstPassAnHourAfterItsChargesHaveEnded() {
    charge(spending(1, 60));

    sweepAfter(Duration.ofMinutes(60));
    sweepAfter(Duration.ofMinutes(4));
    assertThat(storedLedgers()).hasSize(1);
    assertThat(cluster.get(1).count(ClaimRequest.LEDGER_CLAIM)).isOne();

    sweepAfter(Duration.ofMinutes(1));
    assertThat(storedLedgers()).isEmpty();
  }

  @Test
  void nodeThatMissedTheLatestChargeDoesNotDeleteTheLedger() {
    charge(spending(1, 10));
    loop.pass(UNTIL_SWEPT);
    chargeElsewhere(spending(2, 60));

    sweepAfter(TIMEOUT);

    assertThat(used()).isEqualTo(60);
  }

  @ParameterizedTest
  @CsvSource({"5, 7200000, 7200000", "62, 0, -3720000"})
  void ledgerIsKeptUntilTheMembersAndTheChainAgreeThatItHasEnded(
      int minutes, long clockMs, long chainMs) {
    charge(spending(1, 60));
    offset(clockMs, clockMs, chainMs);

    sweepAfter(Duration.ofMinutes(minutes));

    assertThat(storedLedgers()).hasSize(1);
  }

  @Test
  void sweepExaminesALimitedNumberOfLedgersAndContinuesAtTheNextTick() {
    loop.pass(UNTIL_SWEPT);
    Ledger live = new Ledger();
    live.charge(spending(1, 60), clock.now());
    for (int number = 1; number <= 257; number++) {
      store(Members.wallet(number), LedgerCodec.encode(number <= 256 ? live : new Ledger()));
    }

    sweepAfter(TIMEOUT);
    assertThat(storedLedgers()).hasSize(257);
    sweepAfter(TIMEOUT);
    assertThat(storedLedgers()).hasSize(256);
  }

  @Test
  void appWithTheMaximumOfLedgersGetsNoFurtherOne() {
    byte[] empty = LedgerCodec.encode(new Ledger());
    for (int number = 3; number <= Ledgers.MAX_PER_APP + 1; number++) {
      store(Members.wallet(number), empty);
    }
    Spending further = new Spending(Members.wallet(2), BigInteger.ONE, charges(1));
    cluster.drop(DeltaRequest.TYPE);
    assertThat(charge(spending(1, 60))).isEqualTo(60);

    assertRefusedAs(Kind.STORAGE_FULL, () -> charge(further));
    assertThat(charge(spending(2, 40))).isEqualTo(40);
    assertThat(ledgers.charge(SECRET, AppId.of(9), List.of(further)).get(0).get()).hasSize(1);
  }

  @Test
  void paymentIsRememberedUntilTheLongestOfItsChargesHasEnded() {
    Charge daily =
        new Charge(new Budget("day", BigInteger.TEN, Duration.ofDays(1)), BigInteger.ONE);
    Spending both = new Spending(ADDRESS, BigInteger.ONE, List.of(daily, charges(60).get(0)));
    assertThat(charge(both)).isEqualTo(60);

    sweepAfter(UNTIL_SWEPT);
    charge(new Spending(ADDRESS, BigInteger.TWO, List.of(daily)));

    assertThat(charge(both)).isZero();
  }

  @Test
  void chargeThatOnlyTheBlockKeepsAliveSendsTheClientElsewhereOnceTheBlockIsStale() {
    charge(spending(1, 100));
    loop.pass(Duration.ofSeconds(65));

    offset(0, 0, -35_000);
    assertThatThrownBy(() -> charge(spending(2, 1))).isInstanceOf(BudgetExceededException.class);
    offset(0, 0, -35_001);
    assertRefusedAs(Kind.UNAVAILABLE, () -> charge(spending(2, 1)));
  }

  private LedgerClock clock(Duration maxSkew) {
    return new LedgerClock(own, majority::millis, chain::instant, maxSkew, Duration.ofSeconds(5));
  }

  private Ledgers ledgers(ClaimNode member, LedgerClock time) {
    return new Ledgers(member.registers, Replica.VALUES, time, waiting(), loop.time);
  }

  private WaitingRequests waiting() {
    return new WaitingRequests(loop, loop.time);
  }

  private void offset(long ownMs, long majorityMs, long chainMs) {
    own.offset(Duration.ofMillis(ownMs));
    majority.offset(Duration.ofMillis(majorityMs));
    chain.offset(Duration.ofMillis(chainMs));
  }

  private long charge(Spending spending) {
    return charge(ledgers, spending);
  }

  private static long charge(Ledgers at, Spending spending) {
    Map<String, BigInteger> charged = at.charge(SECRET, APP, List.of(spending)).get(0).get();
    return charged.getOrDefault(BUDGET.name(), BigInteger.ZERO).longValue();
  }

  /** Charges at another node, whose messages do not reach this one. */
  private void chargeElsewhere(Spending spending) {
    node.isReachable = false;
    charge(ledgers(cluster.get(1), clock), spending);
  }

  private List<Attempt<Map<String, BigInteger>>> chargeKeys(int count) {
    return ledgers.charge(
        SECRET,
        APP,
        IntStream.rangeClosed(1, count)
            .mapToObj(number -> new Spending(Members.wallet(number), BigInteger.ONE, charges(60)))
            .toList());
  }

  private BigInteger used() {
    return ledgers.used(SECRET, APP, ADDRESS, List.of(BUDGET)).get(BUDGET.name());
  }

  private void sweepAfter(Duration span) {
    loop.pass(span);
    sweeper.tick(SECRET);
    loop.pass(TIMEOUT);
  }

  private static byte[] sealed(byte[] value) {
    return Replica.VALUES.seal(SECRET.keys().dataKey(LedgerKeys.NAMESPACE), value);
  }

  private void store(Wallet address, byte[] ledger) {
    recordsOf(node.store)
        .merge(
            LedgerKeys.NAMESPACE,
            new DataRecord(
                LedgerKeys.of(APP, address), sealed(ledger), VectorClock.EMPTY, cluster.nowMs(), 0),
            node.wallet);
  }

  private List<String> storedLedgers() {
    return recordsOf(node.store).keys(LedgerKeys.NAMESPACE);
  }

  private static Spending spending(int identity, long amount) {
    return new Spending(ADDRESS, BigInteger.valueOf(identity), charges(amount));
  }

  private static List<Charge> charges(long amount) {
    return List.of(new Charge(BUDGET, BigInteger.valueOf(amount)));
  }

  private static Signable transaction(int chainId, int nonce, int value) {
    ObjectNode json =
        new Payments("key", 100, 60).pay(nonce, value).withObjectProperty("transaction");
    return Signable.parse(
        SigningAlgorithm.SECP256K1, Signable.Kind.TRANSACTION, json.put("chainId", chainId));
  }
}
