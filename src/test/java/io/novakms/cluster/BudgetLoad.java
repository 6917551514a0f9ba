package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Callers that spend one budget while something happens to the cluster. They pay 1 at a time, and
 * at the end all that is left, so a forgotten charge makes the signatures exceed the budget. Like
 * the clients, they repeat a payment at any node until it is signed or refused.
 */
final class BudgetLoad implements AutoCloseable {
  private static final Payments KEY = new Payments("agent", 1 << 20, 86_400);
  private static final Duration PACE = Duration.ofMillis(200);

  private final Supplier<List<AppClient>> nodes;
  private final Pace pace;
  private final ExecutorService threads;
  private final List<CompletableFuture<Void>> callers;
  private final AtomicLong nonces = new AtomicLong();
  private final AtomicLong signed = new AtomicLong();
  private volatile boolean spendsAll;
  private volatile boolean isClosed;

  /** Starts {@code count} callers, which use the nodes that {@code nodes} returns at each call. */
  BudgetLoad(int count, Supplier<List<AppClient>> nodes, Pace pace) {
    this.nodes = nodes;
    this.pace = pace;
    this.threads = Executors.newFixedThreadPool(count);
    this.callers =
        IntStream.range(0, count)
            .mapToObj(caller -> CompletableFuture.runAsync(this::spend, threads))
            .toList();
  }

  /** Waits until {@code count} more payments are signed. */
  void awaitPayments(int count) {
    long target = signed.get() + count;
    await().atMost(Clusters.DEADLINE).until(() -> signed.get() >= target);
  }

  /** Spends the rest of the budget, and checks the total of all released signatures. */
  void assertBudgetHeld() {
    spendsAll = true;
    await()
        .atMost(Clusters.DEADLINE)
        .until(() -> callers.stream().allMatch(CompletableFuture::isDone));
    callers.forEach(CompletableFuture::join);

    // A caller is charged twice if it waits so long that the ledger drops its payment's identity.
    assertThat(signed.get()).isBetween(KEY.max() - callers.size(), KEY.max());
    await()
        .atMost(Clusters.DEADLINE)
        .ignoreExceptionsInstanceOf(AppCallException.class)
        .until(
            () ->
                nodes.get().stream()
                    .allMatch(node -> BudgetsContract.used(node, KEY) == KEY.max()));
  }

  private void spend() {
    while (!spendsAll && !isClosed) {
      pay(1);
      pace.pause(PACE);
    }
    long amount = KEY.max() / 16;
    while (amount > 0 && !isClosed) {
      amount = pay(amount) ? amount : amount / 2;
    }
  }

  /** Returns whether the payment was signed. */
  private boolean pay(long amount) {
    long nonce = nonces.getAndIncrement();
    while (!isClosed) {
      List<AppClient> all = nodes.get();
      AppClient node = all.get(ThreadLocalRandom.current().nextInt(all.size()));
      try {
        node.call("POST", "/kms/sign", Optional.of(KEY.pay(nonce, amount)));
        signed.addAndGet(amount);
        return true;
      } catch (AppCallException e) {
        if (e.code().equals("budget_exceeded")) {
          return false;
        }
        LockSupport.parkNanos(PACE.toNanos());
      }
    }
    return false;
  }

  @Override
  public void close() {
    isClosed = true;
    threads.shutdown();
  }
}
