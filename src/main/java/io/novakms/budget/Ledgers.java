package io.novakms.budget;

import io.novakms.crypto.StoredValues;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.policy.Budget;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.LedgerKeys;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.claim.LedgerRegisters;
import io.novakms.sync.claim.LedgerUpdate;
import io.novakms.sync.lookup.UndecidedException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Charges and reads the budgets of signing keys. Each charge is atomic across the cluster, and
 * concurrent requests for one key at this node share their writes. Safe for use by many threads.
 */
public final class Ledgers {
  /** The maximum number of ledgers of one app. */
  public static final int MAX_PER_APP = 1_000;

  private final LedgerRegisters registers;
  private final SealedLedgers sealed;
  private final LedgerClock clock;
  private final Ticker ticker;
  private final SharedRounds<Job, Attempt<Map<String, BigInteger>>> rounds;

  /** Reads or charges a ledger, and returns an amount for each budget. */
  private interface Job extends Function<Draft, Map<String, BigInteger>> {}

  /** A ledger while the jobs of one round run on it. */
  private static final class Draft {
    final Ledger ledger;
    final LedgerTime now;
    final boolean exists;

    /** Also set by a free repetition, because its first attempt may not be on the disks yet. */
    boolean releasesSignature;

    Draft(Optional<Ledger> present, LedgerTime now) {
      this.ledger = present.orElseGet(Ledger::new);
      this.now = now;
      this.exists = present.isPresent();
      ledger.expire(now);
    }
  }

  /** Creates the ledgers of a node, whose callers wait in {@code waiting}. */
  public Ledgers(
      LedgerRegisters registers,
      StoredValues values,
      LedgerClock clock,
      WaitingRequests waiting,
      Ticker ticker) {
    this.ticker = ticker;
    this.registers = registers;
    this.sealed = new SealedLedgers(values);
    this.clock = clock;
    this.rounds = new SharedRounds<>(waiting, registers.maxWait(), registers::awaitTurn);
  }

  /**
   * Charges {@code spendings} in their order, with one write for each key. A signature may be
   * released if and only if its attempt succeeds.
   *
   * @return for each spending, the amounts that were charged by budget, without amounts of zero. An
   *     attempt fails with {@link BudgetExceededException} if a budget lacks room, with {@link
   *     UndecidedException} if no majority is known to hold the charge, with UNAVAILABLE if this
   *     node's block is too old to tell, and with STORAGE_FULL if the app has too many ledgers
   */
  public List<Attempt<Map<String, BigInteger>>> charge(
      VerifiedSecret secret, AppId app, List<Spending> spendings) {
    List<Attempt<Map<String, BigInteger>>> results =
        new ArrayList<>(Collections.nCopies(spendings.size(), Attempt.of(Map::of)));
    Map<Wallet, List<Integer>> byAddress = new LinkedHashMap<>();
    for (int i = 0; i < spendings.size(); i++) {
      if (!spendings.get(i).charges().isEmpty()) {
        byAddress.computeIfAbsent(spendings.get(i).address(), address -> new ArrayList<>()).add(i);
      }
    }
    long deadline = ticker.nanos() + registers.maxWait().toNanos();
    boolean hasFailed = false;
    for (Map.Entry<Wallet, List<Integer>> ofKey : byAddress.entrySet()) {
      List<Integer> places = ofKey.getValue();
      List<Job> jobs = places.stream().map(i -> job(secret, app, spendings.get(i))).toList();
      // A batch must not hold its thread for a time-out for each of its keys.
      Attempt<List<Attempt<Map<String, BigInteger>>>> round =
          hasFailed || ticker.nanos() - deadline > 0
              ? Attempt.failed(notStarted())
              : Attempt.of(() -> run(secret, LedgerKeys.of(app, ofKey.getKey()), jobs));
      hasFailed = round.result().isEmpty();
      for (int i = 0; i < places.size(); i++) {
        int job = i;
        results.set(places.get(i), Attempt.of(() -> round.get().get(job).get()));
      }
    }
    return results;
  }

  /**
   * Returns the amount that counts against each budget now, including every charge that was
   * acknowledged before this call.
   *
   * @throws UndecidedException if too few members respond
   * @throws KmsException UNAVAILABLE if this node's block is too old to tell
   */
  public Map<String, BigInteger> used(
      VerifiedSecret secret, AppId app, Wallet address, List<Budget> budgets) {
    Job read =
        draft ->
            budgets.stream()
                .collect(
                    Collectors.toMap(
                        Budget::name, budget -> draft.ledger.usage(budget, draft.now)));
    return run(secret, LedgerKeys.of(app, address), List.of(read)).get(0).get();
  }

  private static UndecidedException notStarted() {
    return new UndecidedException(
        "an earlier charge of the batch failed or took too long, so this one was not made: send"
            + " the operation again");
  }

  private Job job(VerifiedSecret secret, AppId app, Spending spending) {
    return draft -> {
      if (!draft.exists && !draft.releasesSignature) {
        requireRoomForLedger(secret, app);
      }
      Map<String, BigInteger> charged = draft.ledger.charge(spending, draft.now);
      draft.releasesSignature = true;
      return charged;
    };
  }

  private List<Attempt<Map<String, BigInteger>>> run(
      VerifiedSecret secret, String key, List<Job> jobs) {
    return rounds.run(
        key,
        jobs,
        all ->
            registers.update(
                secret, key, (present, agreedMs) -> apply(secret, all, present, agreedMs)));
  }

  private LedgerUpdate.Next<List<Attempt<Map<String, BigInteger>>>> apply(
      VerifiedSecret secret, List<Job> jobs, Optional<DataRecord> present, long agreedMs) {
    Draft draft =
        new Draft(present.map(record -> sealed.open(secret, record)), clock.checked(agreedMs));
    List<Attempt<Map<String, BigInteger>>> results =
        jobs.stream().map(job -> Attempt.of(() -> job.apply(draft))).toList();
    return draft.releasesSignature
        ? new LedgerUpdate.Write<>(sealed.seal(secret, draft.ledger), results)
        : new LedgerUpdate.Keep<>(results);
  }

  private void requireRoomForLedger(VerifiedSecret secret, AppId app) {
    List<String> keys =
        registers
            .local(secret)
            .keys(LedgerKeys.NAMESPACE, LedgerKeys.prefix(app), Optional.empty(), MAX_PER_APP);
    if (keys.size() >= MAX_PER_APP) {
      throw new KmsException(
          Kind.STORAGE_FULL,
          "the app already has ledgers for "
              + MAX_PER_APP
              + " keys with budgets: use one of those keys, or wait until an hour after the last"
              + " charge of one has ended");
    }
  }
}
