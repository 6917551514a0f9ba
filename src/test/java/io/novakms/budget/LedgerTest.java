package io.novakms.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.crypto.StoredValues;
import io.novakms.model.NotServedException;
import io.novakms.model.Wallet;
import io.novakms.policy.Budget;
import io.novakms.policy.Charge;
import io.novakms.store.LedgerKeys;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of extensions, section 16. Every step goes through the stored form. */
class LedgerTest {
  private static final long START = 1_767_225_601_234L;
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final BigInteger UINT256 = BigInteger.TWO.pow(256).subtract(BigInteger.ONE);
  private static final Budget DAILY = budget("daily", 100, DAY);
  private static final Budget HOURLY = budget("hourly", 30, HOUR);

  private byte[] stored = LedgerCodec.encode(new Ledger());
  private LedgerTime now = time(START, START);

  @Test
  void budgetCanBeSpentExactly() {
    assertThat(charge(1, of(DAILY, 60))).isEqualTo(amounts("daily", 60));
    assertThat(refusal(2, of(DAILY, 41)).remaining()).isEqualTo(40);
    assertThat(charge(2, of(DAILY, 40))).isEqualTo(amounts("daily", 40));
    assertThat(refusal(3, of(DAILY, 1)).remaining()).isZero();
  }

  @Test
  void chargeEndsOnlyWhenClockAndBlockHavePassedTheWindow() {
    charge(1, of(DAILY, 100));

    assertThat(usedAt(START + DAY - 1, START + DAY - 1)).isEqualTo(100);
    assertThat(usedAt(START + 9 * DAY, START + DAY - 1)).isEqualTo(100);
    assertThat(usedAt(START + DAY - 1, START + 9 * DAY)).isEqualTo(100);
    assertThat(usedAt(START + DAY + HOUR, START + DAY + HOUR)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sourceThatIsBehindDoesNotBackdateACharge(boolean isClockBehind) {
    now = isClockBehind ? time(START - DAY, START) : time(START, START - DAY);
    charge(1, of(DAILY, 100));

    assertThat(usedAt(START + DAY - 1, START + DAY - 1)).isEqualTo(100);
  }

  @Test
  void identityIsChargedOnlyWhatExceedsItsLargestAmount() {
    charge(1, of(DAILY, 90));

    assertThat(charge(1, of(DAILY, 90))).isEmpty();
    assertThat(charge(1, of(DAILY, 10))).isEmpty();
    assertThat(charge(1, of(DAILY, 95), of(HOURLY, 7)))
        .isEqualTo(Map.of("daily", BigInteger.valueOf(5), "hourly", BigInteger.valueOf(7)));
    assertThat(refusal(1, of(DAILY, 101)).retryAfterSeconds()).isEmpty();
  }

  @Test
  void identityIsChargedAgainAfterItsChargesHaveEnded() {
    charge(1, of(HOURLY, 30));
    now = time(START + 2 * HOUR, START + 2 * HOUR);

    assertThat(charge(1, of(HOURLY, 30))).isEqualTo(amounts("hourly", 30));
  }

  @Test
  void wholeBatchCanBeRepeatedForFree() {
    IntStream.range(0, 100).forEach(identity -> charge(identity, of(DAILY, 1)));

    IntStream.range(0, 100)
        .forEach(identity -> assertThat(charge(identity, of(DAILY, 1))).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "100, 0", "101, 1", "150, 50"})
  void repeatedBatchIsChargedOnlyForIdentitiesThatOthersHaveDisplaced(int others, int again) {
    assertThat(chargeBatch(0, 100)).isEqualTo(100);
    assertThat(chargeBatch(1_000, others)).isEqualTo(others);

    assertThat(chargeBatch(0, 100)).isEqualTo(again);
  }

  @Test
  void batchCanBeRepeatedForFreeManyTimesWhileOthersPay() {
    chargeBatch(0, 100);
    for (int repetition = 1; repetition <= 5; repetition++) {
      chargeBatch(1_000 * repetition, 100);

      assertThat(chargeBatch(0, 100)).isZero();
    }
  }

  @Test
  void ledgerWithOneBudgetStaysUnder16KibWithTheLargestAmounts() {
    Budget budget = new Budget("b".repeat(32), UINT256, Duration.ofMinutes(1));
    Charge charge = new Charge(budget, UINT256.shiftRight(8));
    BigInteger firstOnBase = BigInteger.valueOf(8_453).shiftLeft(257);
    for (int i = 0; i < 1_000; i++) {
      now = time(START + 250L * i, START + 250L * i);
      Ledger ledger = open();
      BigInteger identity = firstOnBase.add(BigInteger.valueOf(i));
      ledger.charge(new Spending(Wallet.NOBODY, identity, List.of(charge)), now);
      stored = LedgerCodec.encode(ledger);
    }

    assertThat(open().identities).hasSize(Ledger.MAX_IDENTITIES);
    assertThat(stored.length + StoredValues.OVERHEAD_BYTES).isLessThan(16 << 10);
  }

  @Test
  void staleBlockThatAloneKeepsAChargeAliveSendsTheClientElsewhere() {
    charge(1, of(HOURLY, 20));
    now = time(START + 2 * HOUR, START);

    assertThatExceptionOfType(NotServedException.class)
        .isThrownBy(() -> charge(2, of(HOURLY, 11)))
        .matches(error -> error.reason().equals("stale_block"));
    assertThatExceptionOfType(NotServedException.class).isThrownBy(() -> open().usage(HOURLY, now));
    assertThat(refusal(2, of(HOURLY, 31)).retryAfterSeconds()).isEmpty();
    assertThat(charge(2, of(HOURLY, 10))).isEqualTo(amounts("hourly", 10));
  }

  @Test
  void staleBlockDoesNotLengthenTheWaitForAChargeThatStillCountsEverywhere() {
    charge(1, of(HOURLY, 30));
    now = time(START + HOUR / 2, START + HOUR / 2);
    long seconds = refusal(2, of(HOURLY, 1)).retryAfterSeconds().orElseThrow();

    now = time(START + HOUR / 2, START);

    assertThat(refusal(2, of(HOURLY, 1)).retryAfterSeconds()).hasValue(seconds);
    assertThat(open().usage(HOURLY, now)).isEqualTo(30);
  }

  @Test
  void refusalChargesNoBudget() {
    Ledger ledger = open();

    BudgetExceededException refused =
        catchThrowableOfType(
            BudgetExceededException.class,
            () -> ledger.charge(spending(1, of(DAILY, 31), of(HOURLY, 31)), now));

    assertThat(refused.budget()).isEqualTo("hourly");
    assertThat(refused.retryAfterSeconds()).isEmpty();
    assertThat(LedgerCodec.encode(ledger)).isEqualTo(stored);
  }

  @Test
  void refusalNamesTheBudgetWithTheLongestWait() {
    charge(1, of(DAILY, 100), of(HOURLY, 30));

    assertThat(refusal(2, of(HOURLY, 1), of(DAILY, 1)).budget()).isEqualTo("daily");
  }

  @ParameterizedTest
  @ValueSource(longs = {60, 61, 83, 3_600, 86_400, 31_622_400})
  void randomPaymentsCountForTheWindowAndAtMostA24thLonger(long seconds) {
    record Paid(long atMs, long amount) {}

    long windowMs = seconds * 1000;
    Budget budget = budget("daily", 100, windowMs);
    Random random = new Random(seconds);
    List<Paid> paid = new ArrayList<>();
    long atMs = START;
    for (int identity = 0; identity < 1_000; identity++) {
      atMs += random.nextLong(windowMs / 10);
      now = time(atMs, atMs);
      Charge charge = of(budget, 1 + random.nextInt(30));
      if (charge.amount().add(open().used(budget)).compareTo(budget.max()) > 0) {
        long waitMs = 1000 * refusal(identity, charge).retryAfterSeconds().orElseThrow();
        now = time(atMs + waitMs - 4_000, atMs + waitMs - 4_000);
        assertThat(refusal(identity, charge)).as("before the margin for a block").isNotNull();
        atMs += waitMs;
        now = time(atMs, atMs);
      }
      charge(identity, charge);
      paid.add(new Paid(atMs, charge.amount().longValue()));
      long start = atMs - windowMs;
      assertThat(open().used(budget).longValue())
          .isLessThanOrEqualTo(100)
          .isBetween(
              paid.stream().filter(one -> one.atMs() > start).mapToLong(Paid::amount).sum(),
              paid.stream()
                  .filter(one -> one.atMs() > start - windowMs / 24)
                  .mapToLong(Paid::amount)
                  .sum());
    }
  }

  @Test
  void ledgerStaysSmallAndForgetsNothingWhileTheChainStandsStill() {
    List<Budget> budgets =
        IntStream.range(0, 8)
            .mapToObj(i -> new Budget("b".repeat(31) + i, UINT256, Duration.ofMinutes(1)))
            .toList();
    BigInteger amount = UINT256.divide(BigInteger.valueOf(1_000));
    Ledger ledger = new Ledger();
    for (int i = 0; i < 1_000; i++) {
      List<Charge> charges = budgets.stream().map(budget -> new Charge(budget, amount)).toList();
      BigInteger identity = UINT256.shiftLeft(257).add(BigInteger.valueOf(i));
      ledger.charge(
          new Spending(Wallet.NOBODY, identity, charges), time(START + 3_000L * i, START));
    }
    stored = LedgerCodec.encode(ledger);

    assertThat(stored.length).isLessThan(LedgerKeys.MAX_VALUE_BYTES - 28);
    assertThat(open().used(budgets.get(7))).isEqualTo(amount.multiply(BigInteger.valueOf(1_000)));
  }

  @Test
  void damagedLedgerIsNeverTakenForAnother() {
    charge(1, of(DAILY, 5));
    byte[] later = stored.clone();
    later[0] = 2;

    assertThatIllegalArgumentException().isThrownBy(() -> LedgerCodec.decode(later));
    for (int length = 0; length <= stored.length + 1; length++) {
      byte[] other = Arrays.copyOf(stored, length);
      if (length != stored.length) {
        assertThatIllegalArgumentException().isThrownBy(() -> LedgerCodec.decode(other));
      }
    }
  }

  @Test
  void identityOutlivesItsChargeOfAShorterBudget() {
    charge(1, of(DAILY, 30), of(HOURLY, 30));
    now = time(START + 2 * HOUR, START + 2 * HOUR);
    charge(2, of(DAILY, 1));

    assertThat(LedgerCodec.decode(stored).endMs()).isGreaterThan(START + DAY);
    assertThat(charge(1, of(DAILY, 30), of(HOURLY, 30))).isEmpty();
  }

  private Ledger open() {
    Ledger ledger = LedgerCodec.decode(stored);
    ledger.expire(now);
    return ledger;
  }

  private Map<String, BigInteger> charge(long identity, Charge... charges) {
    Ledger ledger = open();
    Map<String, BigInteger> added = ledger.charge(spending(identity, charges), now);
    stored = LedgerCodec.encode(ledger);
    return added;
  }

  /** Charges 1 for each of {@code count} identities in one write, and returns the total. */
  private int chargeBatch(int first, int count) {
    Charge one = of(budget("large", 1_000_000, DAY), 1);
    Ledger ledger = open();
    int charged =
        IntStream.range(first, first + count)
            .map(identity -> ledger.charge(spending(identity, one), now).size())
            .sum();
    stored = LedgerCodec.encode(ledger);
    return charged;
  }

  private BudgetExceededException refusal(long identity, Charge... charges) {
    return catchThrowableOfType(BudgetExceededException.class, () -> charge(identity, charges));
  }

  private BigInteger usedAt(long clockMs, long blockMs) {
    now = time(clockMs, blockMs);
    return open().used(DAILY);
  }

  private static LedgerTime time(long clockMs, long blockMs) {
    return new LedgerTime(clockMs, blockMs, 0);
  }

  private static Spending spending(long identity, Charge... charges) {
    return new Spending(Wallet.NOBODY, BigInteger.valueOf(identity), List.of(charges));
  }

  private static Budget budget(String name, long max, long windowMs) {
    return new Budget(name, BigInteger.valueOf(max), Duration.ofMillis(windowMs));
  }

  private static Charge of(Budget budget, long amount) {
    return new Charge(budget, BigInteger.valueOf(amount));
  }

  private static Map<String, BigInteger> amounts(String budget, long amount) {
    return Map.of(budget, BigInteger.valueOf(amount));
  }
}
