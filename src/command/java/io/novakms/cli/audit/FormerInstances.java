package io.novakms.cli.audit;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.Instance;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.Quantity;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.tool.OwnedContracts;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.web3j.crypto.Hash;
import tools.jackson.databind.JsonNode;

/**
 * Finds out when instances stopped being active. A registry keeps only the time of an instance's
 * registration, so the rest comes from its events. Not thread-safe.
 */
record FormerInstances(PatientRpc rpc, Wallet registry, OwnedContracts contracts) {
  private static final String STATUS_CHANGED =
      Hash.sha3String("InstanceStatusChanged(uint256,uint8)");

  /** Providers limit the blocks of one query, so a refused range is halved down to this size. */
  private static final long MIN_BLOCKS = 500;

  private static final int MAX_QUERIES = 2_000;

  /**
   * Returns the instances of {@code app} that were active in {@code period}, without the {@code
   * present} wallets. If the chain does not tell when they were removed, all of them count, and
   * {@code remark} is told why.
   *
   * @param period the requested time, with a start
   */
  List<Instance> in(Period period, AppId app, Set<Wallet> present, Consumer<String> remark) {
    List<Instance> former =
        contracts.instances(app).stream()
            .filter(instance -> !present.contains(instance.wallet()))
            .filter(instance -> instance.registeredAt().isBefore(period.until()))
            .toList();
    try {
      return activeSince(period.since(), former);
    } catch (ChainException e) {
      remark.accept(
          "Every former member counts, because the times of their removals are unknown: "
              + e.getMessage()
              + ". See docs/reference/audit.md#former-members");
      return former;
    }
  }

  /**
   * Returns those of {@code former} that may have been active at {@code since} or later.
   *
   * @throws ChainException if the chain does not tell
   */
  private List<Instance> activeSince(Instant since, List<Instance> former) {
    if (former.stream().allMatch(one -> isRegisteredSince(one, since))) {
      return former;
    }
    if (contracts.isPlatform()) {
      throw new ChainException("the platform's registry does not show the time of a removal", null);
    }
    long head = rpc.quantity(RpcCall.of("eth_blockNumber")).longValueExact();
    Set<BigInteger> changed = changedIn(firstBlockSince(since, head), head);
    return former.stream()
        .filter(one -> one.status() == InstanceStatus.ACTIVE || changed.contains(one.id()))
        .toList();
  }

  private static boolean isRegisteredSince(Instance instance, Instant since) {
    return instance.registeredAt().getEpochSecond() >= since.getEpochSecond();
  }

  /** Searches backwards from the head, because a provider may have dropped the oldest blocks. */
  private long firstBlockSince(Instant since, long head) {
    long later = head + 1;
    long earlier = head;
    for (long step = 1; earlier >= 0 && !isBefore(earlier, since); step *= 2) {
      later = earlier;
      earlier = Math.max(-1, earlier - step);
    }
    while (later - earlier > 1) {
      long middle = (earlier + later) / 2;
      if (isBefore(middle, since)) {
        earlier = middle;
      } else {
        later = middle;
      }
    }
    return later;
  }

  private boolean isBefore(long block, Instant time) {
    RpcResponse answer = rpc.read(RpcCall.of("eth_getBlockByNumber", Quantity.of(block), false));
    return number(rpc.provider().result(answer).path("timestamp")).longValue()
        < time.getEpochSecond();
  }

  /** Returns the ids of the instances whose status was set in these blocks. */
  private Set<BigInteger> changedIn(long first, long last) {
    Set<BigInteger> ids = new HashSet<>();
    long from = first;
    long blocks = last - first + 1;
    for (int queries = 0; from <= last; queries++) {
      if (queries + (last - from) / blocks > MAX_QUERIES) {
        throw new ChainException(
            rpc.provider().name() + " returns the events of too few blocks at a time", null);
      }
      RpcResponse answer = rpc.read(events(from, Math.min(last, from + blocks - 1)));
      if (answer instanceof RpcResponse.Failure && blocks > MIN_BLOCKS) {
        blocks /= 2;
        continue;
      }
      JsonNode events = rpc.provider().result(answer);
      if (!events.isArray()) {
        throw unreadable();
      }
      events.forEach(event -> ids.add(number(event.at("/topics/1"))));
      from += blocks;
    }
    return ids;
  }

  private RpcCall events(long first, long last) {
    return RpcCall.of(
        "eth_getLogs",
        Map.of(
            "address", registry.address(),
            "topics", List.of(STATUS_CHANGED),
            "fromBlock", Quantity.of(first),
            "toBlock", Quantity.of(last)));
  }

  private BigInteger number(JsonNode hex) {
    return Quantity.find(hex).orElseThrow(this::unreadable);
  }

  private ChainException unreadable() {
    return new ChainException(rpc.provider().name() + " lacks the blocks of that time", null);
  }
}
