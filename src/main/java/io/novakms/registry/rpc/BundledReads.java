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
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Asks one provider for reads of contracts: in bundles, as large as it takes them, and each by
 * itself where it takes none, or where a bundle leaves it open. Safe for use by many threads.
 */
public final class BundledReads {
  /**
   * Reads in one bundle. A record of the registry has some 700 bytes, and what a constructor
   * returns may have 24,576 (EIP-170).
   */
  static final int MOST = 24;

  private static final int MOST_ALONE = 1_000;

  private final JsonRpc rpc;
  private final BundleSize sizes;

  /** Reads that fail without a word in a bundle, and so are asked by themselves. */
  private final Set<ContractRead> alone = ConcurrentHashMap.newKeySet();

  /** Whether the provider has ever answered a bundle. */
  private volatile boolean known;

  /** Reads through {@code rpc}, beginning with bundles of the maximum size. */
  public BundledReads(JsonRpc rpc) {
    this.rpc = rpc;
    this.sizes = new BundleSize(MOST, rpc.ticker());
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
    return ask(beside, sizes.next(), new Asked(reads), block, patience);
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
    int size = sizes.next();
    while (true) {
      Answered answered = ask(beside, size, asked, block, patience);
      boolean last = asked.open.isEmpty() || size == 1 || patience.isOver();
      if (last || !areAnswered(beside, answered.beside())) {
        return answered;
      }
      size = asked.refused ? BundleSize.below(Math.min(size, asked.open.size())) : 1;
    }
  }

  /**
   * Returns the contracts' responses to {@code reads} at {@code block}. A read that the provider
   * failed is missing from the result.
   *
   * @throws ChainException if the provider does not respond at all
   */
  public Map<ContractRead, RpcResponse> responses(
      Set<ContractRead> reads, Object block, RetryDeadline patience) {
    Map<ContractRead, RpcResponse> responses =
        new LinkedHashMap<>(ask(List.of(), reads, block, patience).answers().byRead());
    responses.values().removeIf(response -> !ContractResponse.counts(response));
    return responses;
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

    boolean isAnswered(ContractRead read) {
      return ContractResponse.counts(answers.get(read));
    }

    void put(ContractRead read, RpcResponse answer, boolean closed) {
      answers.put(read, answer);
      if (closed) {
        open.remove(read);
      }
    }
  }

  private List<List<ContractRead>> bundles(Set<ContractRead> open, int size) {
    Map<Boolean, List<ContractRead>> isAlone =
        open.stream().collect(Collectors.partitioningBy(alone::contains));
    List<List<ContractRead>> bundles = new ArrayList<>(JsonRpc.parts(isAlone.get(true), 1));
    bundles.addAll(JsonRpc.parts(isAlone.get(false), size));
    return bundles;
  }

  private Answered ask(
      List<RetryableCall> beside, int size, Asked asked, Object block, RetryDeadline patience) {
    List<List<ContractRead>> bundles = bundles(asked.open, size);
    List<RetryableCall> questions = new ArrayList<>(beside);
    for (List<ContractRead> bundle : bundles) {
      questions.add(
          bundle.size() == 1
              ? RetryableCall.of(bundle.get(0), block)
              : new RetryableCall(ReadBundle.at(block, bundle), BundledReads::isFinal));
    }
    int largest = bundles.stream().mapToInt(List::size).max().orElse(0);
    BatchRetry retry = new BatchRetry(rpc, questions, patience);
    Batch batch;
    try {
      batch = retry.ask();
    } catch (ChainException e) {
      learnFromFailure(largest, retry.hasTimedOut(), false);
      throw e;
    }
    asked.requests += batch.requests();
    asked.refused = false;
    List<RpcResponse> answers = batch.answers().subList(beside.size(), questions.size());
    for (int i = 0; i < bundles.size(); i++) {
      take(bundles.get(i), answers.get(i), asked);
    }
    if (asked.refused || retry.hasTimedOut() && answers.contains(RpcResponse.Failure.MISSING)) {
      learnFromFailure(largest, true, answers.stream().anyMatch(this::rejectsBundles));
    } else if (bundles.stream().flatMap(List::stream).noneMatch(asked::isAnswered)) {
      learnFromFailure(largest, false, false);
    } else if (largest > 1 || size == 1) {
      sizes.answered(size);
    }
    List<RpcResponse> besides = batch.answers().subList(0, beside.size());
    return new Answered(besides, new CallResults(asked.answers), asked.open, asked.requests);
  }

  private void learnFromFailure(int largest, boolean mayBeTheSize, boolean isCertain) {
    if (largest == 1) {
      sizes.singleCallsFailed();
    } else if (largest > 1 && mayBeTheSize) {
      sizes.failed(largest, isCertain);
    }
  }

  /**
   * Whether the same bundle should not be sent again. A smaller one is the better retry after a
   * time-out, and after any error that is not known to be unrelated to the size.
   */
  private static boolean isFinal(RpcResponse answer) {
    return !(answer instanceof RpcResponse.Failure failure && failure.isUnrelatedToSize());
  }

  private boolean rejectsBundles(RpcResponse answer) {
    return !known && answer instanceof RpcResponse.Failure failure && failure.isOfForm();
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
        && (failure.isUnrelatedToSize() || known && failure.isOfForm());
  }

  private static boolean areAnswered(List<RetryableCall> calls, List<RpcResponse> answers) {
    return IntStream.range(0, calls.size())
        .allMatch(i -> calls.get(i).isAnswer().test(answers.get(i)));
  }
}
