package io.novakms.registry.rpc;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * What the contracts answered to some reads, all at one block.
 *
 * @param byRead the answer to each read
 */
public record CallResults(Map<ContractRead, RpcResponse> byRead) {
  /** The results before anything was asked. */
  public static final CallResults NONE = new CallResults(Map.of());

  /** Takes a copy, in the same order. */
  public CallResults {
    byRead = Collections.unmodifiableMap(new LinkedHashMap<>(byRead));
  }

  /** These and {@code more}. */
  CallResults plus(CallResults more) {
    Map<ContractRead, RpcResponse> all = new LinkedHashMap<>(byRead);
    all.putAll(more.byRead);
    return new CallResults(all);
  }

  /** Returns an entry for each of {@code reads}, so that a skipped one is made the next time. */
  CallResults only(Set<ContractRead> reads) {
    Map<ContractRead, RpcResponse> some = new LinkedHashMap<>(byRead);
    some.keySet().retainAll(reads);
    reads.forEach(read -> some.putIfAbsent(read, new RpcResponse.Unknown(ContractResponse.UNREAD)));
    return new CallResults(some);
  }

  /** What was asked. */
  Set<ContractRead> reads() {
    return byRead.keySet();
  }

  /** Whether {@code read} was answered by the contract, with a value or a refusal. */
  boolean isAnswered(ContractRead read) {
    return ContractResponse.counts(byRead.get(read));
  }

  /** Whether every read was answered, so that the same answers mean the same state. */
  boolean areComplete() {
    return byRead.keySet().stream().allMatch(this::isAnswered);
  }

  /** Whether the contract does not have the function, or refuses to answer. */
  public boolean isRefused(ContractRead read) {
    return byRead.get(read) instanceof RpcResponse.Failure failure && failure.isRevert();
  }

  /** Returns whether the answer is {@code 0x}, as for an address without code, or is disputed. */
  public boolean mayLackContract(ContractRead read) {
    RpcResponse answer = byRead.get(read);
    return answer instanceof RpcResponse.Unknown || answer != null && answer.text().equals("0x");
  }

  /**
   * The decoded answer to {@code read}.
   *
   * @throws UnreadableException unanswered where the contract said nothing; malformed where it
   *     refused, or {@code translator} can't decode what it said
   */
  public <T> T decode(ContractRead read, Function<String, T> translator) {
    RpcResponse answer = byRead.get(read);
    Optional<String> doubt = ContractResponse.doubt(answer);
    if (doubt.isPresent()) {
      throw UnreadableException.unanswered(doubt.get());
    }
    if (isRefused(read)) {
      throw UnreadableException.malformed("the registry refuses to answer");
    }
    return translator.apply(answer.text());
  }

  /** As {@link #decode}, but returns nothing if the contract {@linkplain #isRefused refused}. */
  public <T> Optional<T> decodeUnlessRefused(ContractRead read, Function<String, T> translator) {
    return isRefused(read) ? Optional.empty() : Optional.of(decode(read, translator));
  }
}
