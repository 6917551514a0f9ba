package io.novakms.registry.rpc;

import io.novakms.registry.rpc.JsonRpc.Batch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks one provider for reads of contracts: in bundles, as large as it takes them, and each by
 * itself where it takes none, or where a bundle leaves it open. Safe for use by many threads.
 */
final class BundledReads {
  /**
   * Reads in one bundle. A record of the registry has some 700 bytes, and what a constructor
   * returns may have 24,576 (EIP-170).
   */
  static final int MOST = 24;

  private static final int PART = 4;
  private static final int MOST_ALONE = 1_000;

  private final JsonRpc rpc;
  private final ProviderBatchLimit limit;

  /** Reads that fail without a word in a bundle, and so are asked by themselves. */
  private final Set<ContractRead> alone = ConcurrentHashMap.newKeySet();

  /** Whether the provider has ever answered a bundle. */
  private volatile boolean known;

  BundledReads(JsonRpc rpc) {
    this.rpc = rpc;
    this.limit = new ProviderBatchLimit(MOST, rpc.ticker());
  }

  /**
   * What a question for reads brought.
   *
   * @param beside the answers to the calls beside them, of the last request
   * @param answers those to the reads
   * @param open the reads that were asked in a way that the provider does not take
   * @param requests how many HTTP requests it took
   */
  record Answered(
      List<RpcResponse> beside, CallResults answers, Set<ContractRead> open, int requests) {}

  /**
   * Makes {@code reads} at whatever block the provider has by then: all with one question, so that
   * the answers are of about one block. What that leaves open is told.
   *
   * @param beside further calls, made with them
   * @throws ChainException where the provider does not answer at all
   */
  Answered askOnce(
      List<RetryableCall> beside, Set<ContractRead> reads, Object block, RetryDeadline patience) {
    Asked asked = new Asked(reads);
    int size = limit.calls();
    Batch batch = ask(beside, bundles(asked.open, size), asked, block, patience);
    if (asked.refused) {
      limit.took(smaller(size, asked));
    }
    return answered(beside, batch, asked);
  }

  /**
   * Makes {@code reads} at {@code block}, in smaller bundles where the provider refuses larger
   * ones.
   *
   * @param beside further calls, made with each request for reads
   * @throws ChainException where the provider does not answer at all
   */
  Answered ask(
      List<RetryableCall> beside, Set<ContractRead> reads, Object block, RetryDeadline patience) {
    Asked asked = new Asked(reads);
    int size = limit.calls();
    while (true) {
      boolean refusedBefore = asked.refused;
      Batch batch = ask(beside, bundles(asked.open, size), asked, block, patience);
      if (refusedBefore && !asked.refused) {
        limit.took(size);
      }
      boolean last = asked.open.isEmpty() || size == 1 || patience.isOver();
      if (last || !areAnswered(beside, batch)) {
        return answered(beside, batch, asked);
      }
      size = asked.refused ? smaller(size, asked) : 1;
    }
  }

  private static int smaller(int size, Asked asked) {
    return Math.max(1, Math.min(size, asked.open.size()) / PART);
  }

  private static Answered answered(List<RetryableCall> beside, Batch batch, Asked asked) {
    return new Answered(
        batch.answers().subList(0, beside.size()),
        new CallResults(asked.answers),
        asked.open,
        asked.requests);
  }

  /** What was answered so far. */
  private static final class Asked {
    private final Map<ContractRead, RpcResponse> answers = new LinkedHashMap<>();
    private final Set<ContractRead> open;

    /** Whether the provider did not take a bundle as such. */
    private boolean refused;

    private int requests;

    Asked(Set<ContractRead> reads) {
      reads.forEach(read -> answers.put(read, RpcResponse.Failure.MISSING));
      this.open = new LinkedHashSet<>(reads);
    }

    void put(ContractRead read, RpcResponse answer, boolean closed) {
      answers.put(read, answer);
      if (closed) {
        open.remove(read);
      }
    }
  }

  private List<List<ContractRead>> bundles(Set<ContractRead> open, int size) {
    List<List<ContractRead>> bundles = new ArrayList<>();
    List<ContractRead> together = new ArrayList<>();
    for (ContractRead read : open) {
      if (alone.contains(read)) {
        bundles.add(List.of(read));
      } else {
        together.add(read);
      }
    }
    bundles.addAll(JsonRpc.parts(together, size));
    return bundles;
  }

  private Batch ask(
      List<RetryableCall> beside,
      List<List<ContractRead>> bundles,
      Asked asked,
      Object block,
      RetryDeadline patience) {
    List<RetryableCall> questions = new ArrayList<>(beside);
    for (List<ContractRead> bundle : bundles) {
      questions.add(
          bundle.size() == 1
              ? RetryableCall.of(bundle.get(0), block)
              : RetryableCall.ofNode(ReadBundle.at(block, bundle)));
    }
    Batch batch = BatchRetry.ask(rpc, questions, patience);
    asked.requests += batch.requests();
    asked.refused = false;
    for (int i = 0; i < bundles.size(); i++) {
      take(bundles.get(i), batch.answers().get(beside.size() + i), asked);
    }
    return batch;
  }

  /** Notes what {@code answer} says of {@code bundle}; what is to be asked again stays open. */
  private void take(List<ContractRead> bundle, RpcResponse answer, Asked asked) {
    if (bundle.size() == 1) {
      asked.put(bundle.get(0), answer, true);
      return;
    }
    Optional<List<RpcResponse>> each = ReadBundle.answers(answer, bundle.size());
    if (each.isEmpty()) {
      boolean asEach = failsLikeEach(answer);
      asked.refused |= !asEach;
      bundle.forEach(read -> asked.put(read, answer, asEach));
      return;
    }
    known = true;
    for (int i = 0; i < bundle.size(); i++) {
      RpcResponse reported = each.get().get(i);
      boolean counts = ContractResponse.counts(reported);
      if (!counts && alone.size() < MOST_ALONE) {
        alone.add(bundle.get(i));
      }
      asked.put(bundle.get(i), reported, counts);
    }
  }

  /** Whether the provider would fail each read by itself in the same way. */
  private boolean failsLikeEach(RpcResponse answer) {
    return answer instanceof RpcResponse.Failure failure
        && (failure.mayPass() || known && failure.isOfForm());
  }

  private static boolean areAnswered(List<RetryableCall> calls, Batch batch) {
    for (int i = 0; i < calls.size(); i++) {
      if (!calls.get(i).isAnswer().test(batch.answers().get(i))) {
        return false;
      }
    }
    return true;
  }
}
