package io.novakms.registry.rpc;

import io.novakms.diagnostics.LogContext;
import io.novakms.registry.rpc.BundledReads.Answered;
import io.novakms.registry.rpc.RpcResponse.Failure;
import java.lang.System.Logger.Level;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * One provider of the chain. Behind its URL may be many nodes, of which each call may meet another:
 * so reads are pinned to a block by its hash (EIP-1898), which a node on another fork does not
 * have, and each request checks that the block still is the one of its height. Light clients may
 * know blocks by their height only; then that check is all.
 */
public final class Provider implements ChainSource {
  /** The calls that ask a development chain whether it mines on demand. */
  public static final List<RpcCall> AUTOMINE =
      List.of(RpcCall.of("anvil_getAutomine"), RpcCall.of("hardhat_getAutomine"));

  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");
  private static final String NEWEST = "latest";
  private static final RpcCall CHAIN_ID = RpcCall.of("eth_chainId");
  private static final Duration CHAIN_ID_PATIENCE = Duration.ofSeconds(4);

  private final JsonRpc rpc;
  private final BundledReads contracts;
  private final ProviderBackOff backOff;
  private volatile boolean pinsByHash = true;
  private volatile Optional<BigInteger> requiredChain = Optional.empty();

  public Provider(JsonRpc rpc) {
    this.rpc = rpc;
    this.contracts = new BundledReads(rpc);
    this.backOff = new ProviderBackOff(rpc.ticker());
  }

  /** Lets the next reading ask this provider even if it has failed for a long time. */
  public void endBackOff() {
    backOff.restart();
  }

  /**
   * Makes every later request for the newest block also check the chain's id. Another chain may
   * have contracts at the same addresses, with other members.
   */
  public void requireChain(BigInteger id) {
    requiredChain = Optional.of(id);
  }

  /** What to call it in messages. */
  String name() {
    return rpc.name();
  }

  /** See {@link ProviderNames#domain}. */
  String domain() {
    return rpc.domain();
  }

  @Override
  public Round newest(Set<ContractRead> reads, RetryDeadline patience) {
    backOff.requireDue();
    Round round;
    try {
      if (backOff.isDown()) {
        // One small call without retries shows whether the provider is back.
        translated(rpc.call(RpcCall.of("eth_getBlockByNumber", NEWEST, false)));
      }
      round = askNewest(reads, patience);
    } catch (ChainException e) {
      backOff.failed(e.getMessage());
      throw e;
    }
    // Callers cause the other readings, so their failure must not make ticks pause.
    if (!KmsRegistryContract.isReadingOfMembers(reads)
        || reads.stream().anyMatch(round.answers()::isAnswered)) {
      backOff.answered();
    } else {
      backOff.failed(name() + " returns blocks, but answers no call of a contract");
    }
    return round;
  }

  private Round askNewest(Set<ContractRead> reads, RetryDeadline patience) {
    Optional<BigInteger> required = requiredChain;
    List<RetryableCall> beside = new ArrayList<>();
    beside.add(block(NEWEST, answer -> found(answer).isPresent()));
    required.ifPresent(id -> beside.add(new RetryableCall(CHAIN_ID, Provider::isNumber)));
    Answered newest = contracts.askOnce(beside, reads, NEWEST, patience);
    ChainBlock block = translated(newest.beside().get(0));
    required.ifPresent(id -> checkChain(id, rpc.quantity(newest.beside().get(1))));
    if (newest.open().isEmpty()) {
      return new Round(block, newest.answers(), Optional.empty(), newest.requests());
    }
    Round rest = askAt(block, newest.open(), DeeperRead.NONE, patience);
    CallResults all = newest.answers().plus(rest.answers());
    return new Round(block, all, Optional.empty(), newest.requests() + rest.requests());
  }

  private void checkChain(BigInteger required, BigInteger served) {
    if (!served.equals(required)) {
      throw new ChainException(
          ("%s now serves chain %s, but this node started on chain %s: correct the provider"
                  + " before you restart the node")
              .formatted(name(), served, required));
    }
  }

  @Override
  public Round at(
      ChainBlock pin, Set<ContractRead> reads, DeeperRead deep, RetryDeadline patience) {
    backOff.requireDue();
    return askAt(pin, reads, deep, patience);
  }

  private Round askAt(
      ChainBlock pin, Set<ContractRead> reads, DeeperRead deep, RetryDeadline patience) {
    boolean byHash = pinsByHash;
    Answered found = ask(pin, reads, deep, byHash, patience);
    int before = 0;
    if (byHash && !reads.isEmpty() && knowsHeightsOnly(found.answers())) {
      before = found.requests();
      found = ask(pin, reads, deep, false, patience);
      if (!knowsHeightsOnly(found.answers())) {
        LOG.log(Level.INFO, "{0} can look up blocks only by height, not by hash", name());
        pinsByHash = false;
      }
    }
    ChainBlock there = translated(found.beside().get(0));
    if (!there.equals(pin)) {
      throw new ChainException(
          ("%s shows two blocks of height %s: the chain was reorganised while it was being read,"
                  + " or the provider's servers are on different forks")
              .formatted(name(), pin.number()));
    }
    return new Round(there, found.answers(), deep(deep, found.beside()), before + found.requests());
  }

  private Answered ask(
      ChainBlock pin,
      Set<ContractRead> reads,
      DeeperRead deep,
      boolean byHash,
      RetryDeadline patience) {
    String number = Quantity.of(pin.number());
    List<RetryableCall> beside = new ArrayList<>();
    beside.add(block(number, answer -> found(answer).filter(pin::equals).isPresent()));
    if (deep.isAsked()) {
      String below = Quantity.of(deep.number());
      beside.add(block(below, answer -> !deep.isExpected() || found(answer).isPresent()));
      // A node without the state of that block, or a contract that is younger, is no fault.
      deep.reads().forEach(read -> beside.add(RetryableCall.once(read.at(below))));
    }
    Object place = byHash ? Map.of("blockHash", pin.hash()) : number;
    return contracts.ask(beside, reads, place, patience);
  }

  @Override
  public boolean minesOnDemand() {
    return rpc.call(AUTOMINE).answers().stream().anyMatch(Provider::isTrue);
  }

  public static boolean isTrue(RpcResponse answer) {
    return answer.value().asBoolean(false);
  }

  private static boolean isNumber(RpcResponse answer) {
    return Quantity.find(answer.value()).isPresent();
  }

  @Override
  public BigInteger chainId() {
    return rpc.quantity(RateLimitRetry.ask(rpc, CHAIN_ID, CHAIN_ID_PATIENCE));
  }

  private static RetryableCall block(String number, Predicate<RpcResponse> isAnswer) {
    return new RetryableCall(RpcCall.of("eth_getBlockByNumber", number, false), isAnswer);
  }

  /** The block that {@code answer} holds; empty where it holds none. */
  private static Optional<ChainBlock> found(RpcResponse answer) {
    return UnreadableException.ifReadable(() -> ChainBlock.translate(answer.value()));
  }

  /** Whether no read was answered, as the provider does not understand how it is asked. */
  private static boolean knowsHeightsOnly(CallResults answers) {
    return answers.reads().stream().noneMatch(answers::isAnswered)
        && answers.byRead().values().stream()
            .anyMatch(answer -> answer instanceof Failure failure && failure.isOfForm());
  }

  private static Optional<Round> deep(DeeperRead deep, List<RpcResponse> beside) {
    if (!deep.isAsked()) {
      return Optional.empty();
    }
    Map<ContractRead, RpcResponse> answers = new LinkedHashMap<>();
    Iterator<RpcResponse> given = beside.listIterator(2);
    deep.reads().forEach(read -> answers.put(read, given.next()));
    return found(beside.get(1))
        .map(block -> new Round(block, new CallResults(answers), Optional.empty(), 0));
  }

  private ChainBlock translated(RpcResponse answer) {
    JsonNode block = rpc.result(answer);
    try {
      return ChainBlock.translate(block);
    } catch (UnreadableException e) {
      throw new ChainException(name() + " gave a block that can't be read: " + e.getMessage(), e);
    }
  }
}
