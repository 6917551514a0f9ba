package io.novakms.simulation;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.WalletSignature;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Pays with a key that has a budget, at several nodes at once, and checks {@code within-budget}:
 * whatever the nodes report as charged, the payments that are signed within one window must add up
 * to at most the maximum. The usage that a node reports must cover them, which exposes a lost
 * charge before the budget is exhausted.
 */
final class BudgetWork {
  private static final Payments KEY = new Payments("budgeted", 100, 300);
  private static final Duration LEASE = Duration.ofSeconds(90);
  private static final Duration THINK = Duration.ofSeconds(20);

  private final AppWork app;
  private final Cluster cluster;
  private final Chance chance;
  private final Map<Wallet, List<Asked>> signed = new HashMap<>();
  private final List<Asked> asked = new ArrayList<>();
  private final Eip191 signatures = new Eip191(CryptoProviders.available());
  private long nonce;

  /** A request for a payment. It may be charged at any later time, even without a response. */
  private record Asked(long nonce, long amount, long atNanos) {}

  BudgetWork(AppWork app, Cluster cluster, Chance chance) {
    this.app = app;
    this.cluster = cluster;
    this.chance = chance;
  }

  /** Starts the payments, which end with the app's other work. */
  void begin() {
    if (app.isOver()) {
      return;
    }
    Process process = app.client().process();
    for (int left = chance.between(2, 4); left > 0; left--) {
      // Some payments repeat or replace an earlier one, as a client does after a failure.
      long chosen = chance.once(0.2) ? nonce : ++nonce;
      int amount = chance.between(1, 16);
      Machine node = chance.oneOf(cluster.machines());
      // Within a few messages of each other, so that one node's prepare meets another's accept.
      long delayNanos = (long) (chance.unit() * 4e6 * cluster.plan().latencyMs());
      process.after(Duration.ofNanos(delayNanos), () -> pay(node, chosen, amount));
    }
    Machine reader = chance.oneOf(cluster.machines());
    process.after(Duration.ofSeconds(3), () -> readUsage(reader));
    process.after(chance.around(THINK), this::begin);
  }

  private void pay(Machine node, long chosen, int amount) {
    Asked payment = new Asked(chosen, amount, cluster.now());
    asked.add(payment);
    AppClient.Reply reply = app.client().call(node, "POST", "/kms/sign", KEY.pay(chosen, amount));
    cluster.trace(
        "payment " + chosen + " of " + amount + " at " + node.name() + ": " + reply.status());
    if (reply.isOk()) {
      Wallet address = signer(reply.body());
      signed.computeIfAbsent(address, none -> new ArrayList<>()).add(payment);
      check(address, signed.get(address), KEY.max(), "the maximum");
    } else if (reply.status() == 500 || reply.status() == 400 || reply.status() == 507) {
      cluster.broken("standing", node.name() + " answered a payment with " + reply);
    }
  }

  private void readUsage(Machine node) {
    Map<Wallet, List<Asked>> before = new HashMap<>();
    signed.forEach((address, payments) -> before.put(address, List.copyOf(payments)));
    AppClient.Reply reply = app.client().call(node, "POST", "/kms/public-key", KEY.usage());
    if (reply.isOk()) {
      Wallet address = Wallet.parse(reply.body().path("address").asString());
      check(
          address,
          before.getOrDefault(address, List.of()),
          Payments.used(reply.body()),
          "the usage at " + node.name());
    }
  }

  /** Each master secret gives the key another address, and thereby another budget. */
  private Wallet signer(JsonNode response) {
    return signatures.recover(
        Hex.decode(response.path("digest").asString()),
        WalletSignature.parse(response.path("signature").asString()));
  }

  private void check(Wallet address, List<Asked> payments, long limit, String what) {
    long from = cluster.now() - window().toNanos();
    Map<Long, Long> largest = new HashMap<>();
    payments.forEach(one -> largest.merge(one.nonce(), one.amount(), Math::max));
    Map<Long, Long> earlier = new HashMap<>();
    asked.stream()
        .filter(one -> one.atNanos() < from)
        .forEach(one -> earlier.merge(one.nonce(), one.amount(), Math::max));
    long total =
        largest.entrySet().stream()
            .mapToLong(one -> Math.max(0, one.getValue() - earlier.getOrDefault(one.getKey(), 0L)))
            .sum();
    if (total > limit && keepsWrites()) {
      cluster.broken(
          "within-budget",
          address + " signed for " + total + " in a window, but " + what + " is " + limit);
    }
  }

  /** A charge is stamped early only by as much as both the clock and the block are behind. */
  private Duration window() {
    Duration skew = cluster.plan().skew();
    Duration lag = cluster.plan().chainLag().plus(LEASE);
    return Duration.ofSeconds(KEY.seconds()).minus(skew.compareTo(lag) < 0 ? skew : lag);
  }

  /** The promise holds for as long as {@code kept} does. */
  private boolean keepsWrites() {
    return cluster.plan().bounded()
        && !cluster.plan().hasLiar()
        && !cluster.accidents().hasDestroyedTheOnlyCopy();
  }
}
