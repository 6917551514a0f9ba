package io.novakms.registry.rpc;

import io.novakms.model.Majority;
import io.novakms.model.Ticker;
import io.novakms.registry.rpc.ProviderAgreement.Comparison;
import io.novakms.registry.rpc.ProviderPoll.Reply;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Several providers: an answer counts where a majority of all configured providers gives it for the
 * same block. An answer without a majority is unknown, and its reason names the providers. All are
 * asked at once; a call ends as soon as a majority agrees.
 */
public final class ProviderQuorum implements ChainSource {
  /** At how many of the heads that providers gave agreement is sought. */
  private static final int HEADS = 3;

  /**
   * If a majority has answered at different heads, the others get this fraction of a request's
   * time-out: by default a quarter of a second.
   */
  private static final int TIMEOUT_DIVISOR = 20;

  /** They get this fraction of the time between those heads, if that is longer. */
  private static final int LAG_DIVISOR = 4;

  private final ProviderPoll poll;
  private final int all;
  private final int needed;
  private final Duration maxAge;
  private final ProviderAgreement agreement;

  /** The number of the highest head that a majority has confirmed. */
  private final AtomicLong highestHead = new AtomicLong();

  /**
   * Creates a majority of the providers that {@code poll} asks.
   *
   * @param maxAge {@code CHAIN_MAX_AGE_SECONDS}; zero sets no limit
   */
  public ProviderQuorum(ProviderPoll poll, Duration maxAge, Ticker ticker) {
    this.maxAge = maxAge;
    this.agreement = new ProviderAgreement(poll.providers(), maxAge, ticker);
    this.poll = poll;
    this.all = poll.providers().size();
    this.needed = new Majority(all).size();
  }

  /**
   * On a fast chain, healthy providers are rarely at the same head. Once a majority has given the
   * same answers, the others therefore get only a short time to show a newer block. They get their
   * full time if the head would otherwise go back, because {@link HeadGuard} doubts that.
   */
  @Override
  public Round newest(Set<ContractRead> reads, RetryDeadline patience) {
    Comparison heads = agreement.compare(reads, patience);
    Round newest = askForNewest(highestHead.get(), heads, reads, patience);
    heads.conclude(newest);
    highestHead.accumulateAndGet(newest.block().number(), Math::max);
    return newest;
  }

  @Override
  public List<ProviderDissent> dissent() {
    return agreement.dissent();
  }

  private Round askForNewest(
      long knownHead, Comparison heads, Set<ContractRead> reads, RetryDeadline patience) {
    Predicate<List<Reply<Round>>> enough = some -> isEnough(some, reads);
    ProviderPoll.Pending<Round> pending = poll.start(heads::ask);
    List<Reply<Round>> replies = pending.await(some -> hasMajorityForAnswers(some, reads));
    if (pending.isOpen()) {
      replies = pending.await(enough, waitForOthers(replies));
    }
    if (pending.isOpen()
        && agreed(replies, reads).isEmpty()
        && candidates(replies).get(0).number() >= knownHead) {
      try {
        return newestAmong(replies, heads, reads, patience);
      } catch (ChainException e) {
        // One of this majority may be on another fork, which the other replies will show.
        return newestAmong(pending.await(enough), heads, reads, patience);
      }
    }
    return newestAmong(pending.await(enough), heads, reads, patience);
  }

  private boolean hasMajorityForAnswers(List<Reply<Round>> replies, Set<ContractRead> reads) {
    List<Reply<Round>> given = replies.stream().filter(one -> one.value().isPresent()).toList();
    return given.size() >= needed && answers(given, reads).areComplete();
  }

  /** The wait grows with the lag, so that a fast provider that has stalled can't set the head. */
  private Duration waitForOthers(List<Reply<Round>> replies) {
    ChainBlock shared = candidates(replies).get(0);
    Instant newest =
        replies.stream()
            .flatMap(reply -> reply.value().stream())
            .map(Round::block)
            .filter(head -> head.number() > shared.number() + 1)
            .map(ChainBlock::timestamp)
            .max(Comparator.naturalOrder())
            .orElse(shared.timestamp());
    Duration wait = Duration.between(shared.timestamp(), newest).dividedBy(LAG_DIVISOR);
    Duration shortest = poll.timeout().dividedBy(TIMEOUT_DIVISOR);
    return wait.compareTo(shortest) > 0 ? wait : shortest;
  }

  private Round newestAmong(
      List<Reply<Round>> replies,
      Comparison heads,
      Set<ContractRead> reads,
      RetryDeadline patience) {
    Optional<Round> agreed = agreed(replies, reads);
    if (agreed.isPresent()) {
      return agreed.get();
    }
    int requests = requests(replies);
    ChainException failure = disagreement("the newest block", replies);
    for (ChainBlock head : candidates(replies)) {
      try {
        return agreeOn(head, replies, heads, reads, patience).after(requests);
      } catch (ChainException e) {
        failure = e;
      }
    }
    throw failure;
  }

  /**
   * Asks the providers for {@code head}, because their newest blocks differ. If a majority has
   * already given the same answers at that block or later, the contracts are not called again.
   */
  private Round agreeOn(
      ChainBlock head,
      List<Reply<Round>> replies,
      Comparison heads,
      Set<ContractRead> reads,
      RetryDeadline patience) {
    CallResults known =
        answers(
            replies.stream()
                .filter(
                    reply ->
                        reply.value().filter(r -> r.block().number() >= head.number()).isPresent())
                .toList(),
            reads);
    if (!known.areComplete()) {
      return confirm(head, heads, reads, patience);
    }
    Round confirmed = confirm(head, heads, Set.of(), patience);
    return new Round(confirmed.block(), known, Optional.empty(), confirmed.requests());
  }

  /**
   * A provider has every old block, so it confirms a head only if its own is not much newer.
   * Otherwise one slow provider could hide a revocation from a node whose clock was set back.
   */
  private Round confirm(
      ChainBlock head, Comparison heads, Set<ContractRead> reads, RetryDeadline patience) {
    return askForBlock(
        head,
        reads,
        false,
        provider -> {
          Round there = provider.at(head, reads, DeeperRead.NONE, patience);
          if (!maxAge.isZero()) {
            requireRecent(head, provider.name(), heads.headOf(provider));
          }
          return there;
        });
  }

  private void requireRecent(ChainBlock head, String provider, Optional<ChainBlock> own) {
    if (own.isEmpty()) {
      throw new ChainException(provider + " has not returned its newest block", null);
    }
    if (own.get().isLaterThan(head, maxAge)) {
      throw new ChainException(
          provider
              + " is at block "
              + own.get().number()
              + ", which is more than CHAIN_MAX_AGE_SECONDS newer, so another provider has stalled",
          null);
    }
  }

  @Override
  public Round at(
      ChainBlock pin, Set<ContractRead> reads, DeeperRead deep, RetryDeadline patience) {
    // If only the earlier block itself is asked for, one provider must not be able to hide it.
    boolean needsDeep = deep.isAsked() && deep.reads().isEmpty();
    return askForBlock(pin, reads, needsDeep, provider -> provider.at(pin, reads, deep, patience));
  }

  private Round askForBlock(
      ChainBlock pin,
      Set<ContractRead> reads,
      boolean needsDeep,
      Function<Provider, Round> question) {
    List<Reply<Round>> replies =
        poll.ask(
            question,
            some ->
                isEnough(some, reads)
                    && (!needsDeep || agreed(some, reads).flatMap(Round::deep).isPresent()));
    return agreed(replies, reads).orElseThrow(() -> disagreement("block " + pin.number(), replies));
  }

  @Override
  public boolean minesOnDemand() {
    return majority(askUntilAgreed(Provider::minesOnDemand), mines -> mines)
        .filter(Map.Entry::getKey)
        .isPresent();
  }

  @Override
  public BigInteger chainId() {
    List<Reply<BigInteger>> replies = askUntilAgreed(Provider::chainId);
    return majority(replies, id -> id)
        .map(Map.Entry::getKey)
        .orElseThrow(() -> disagreement("the chain's id", replies));
  }

  private <T> List<Reply<T>> askUntilAgreed(Function<Provider, T> question) {
    return poll.ask(question, some -> majority(some, answer -> answer).isPresent());
  }

  private boolean isEnough(List<Reply<Round>> replies, Set<ContractRead> reads) {
    return agreed(replies, reads)
        .filter(
            round ->
                round.answers().byRead().values().stream()
                    .noneMatch(RpcResponse.Unknown.class::isInstance))
        .isPresent();
  }

  /** What those say that gave the block which a majority gave; empty where none did. */
  private Optional<Round> agreed(List<Reply<Round>> replies, Set<ContractRead> reads) {
    return majority(replies, Round::block)
        .map(
            there ->
                new Round(
                    there.getKey(),
                    answers(there.getValue(), reads),
                    deep(there.getValue()),
                    requests(there.getValue())));
  }

  /** What a majority of all providers has in common by {@code key}, and its replies. */
  private <T, K> Optional<Map.Entry<K, List<Reply<T>>>> majority(
      List<Reply<T>> replies, Function<T, K> key) {
    return replies.stream()
        .filter(reply -> reply.value().isPresent())
        .collect(Collectors.groupingBy(reply -> key.apply(reply.value().get())))
        .entrySet()
        .stream()
        .filter(same -> same.getValue().size() >= needed)
        .findFirst();
  }

  private CallResults answers(List<Reply<Round>> replies, Set<ContractRead> reads) {
    Map<ContractRead, RpcResponse> answers = new LinkedHashMap<>();
    for (ContractRead read : reads) {
      Map<String, RpcResponse> reported = new LinkedHashMap<>();
      for (Reply<Round> reply : replies) {
        RpcResponse answer = reply.value().orElseThrow().answers().byRead().get(read);
        if (answer != null) {
          reported.put(reply.provider(), answer);
        }
      }
      answers.put(read, agreed(reported));
    }
    return new CallResults(answers);
  }

  /** The answer that a majority gave; else which provider said what. */
  private RpcResponse agreed(Map<String, RpcResponse> reported) {
    Map<String, List<String>> bySense = new LinkedHashMap<>();
    reported.forEach(
        (provider, answer) -> {
          if (ContractResponse.counts(answer)) {
            bySense
                .computeIfAbsent(ContractResponse.sense(answer), s -> new ArrayList<>())
                .add(provider);
          }
        });
    for (List<String> providers : bySense.values()) {
      if (providers.size() >= needed) {
        return reported.get(providers.get(0));
      }
    }
    Set<String> words = new LinkedHashSet<>();
    reported.forEach(
        (provider, answer) ->
            ContractResponse.doubt(answer).ifPresent(why -> words.add(provider + ": " + why)));
    if (bySense.size() > 1) {
      words.add(
          "different answers by "
              + bySense.values().stream()
                  .map(providers -> String.join(" and ", providers))
                  .collect(Collectors.joining(", against ")));
    }
    return new RpcResponse.Unknown(
        "no " + needed + " of " + all + " providers agree" + words(words));
  }

  /** What a majority says of the earlier block; empty where it was not asked for, or not given. */
  private Optional<Round> deep(List<Reply<Round>> replies) {
    List<Reply<Round>> given =
        replies.stream()
            .flatMap(reply -> reply.value().flatMap(Round::deep).map(reply::with).stream())
            .toList();
    return given.isEmpty()
        ? Optional.empty()
        : agreed(given, given.get(0).value().get().answers().reads());
  }

  /** The heads that providers gave, from the highest down that a majority may have. */
  private List<ChainBlock> candidates(List<Reply<Round>> replies) {
    List<ChainBlock> heads =
        replies.stream()
            .flatMap(reply -> reply.value().stream())
            .map(Round::block)
            .sorted(Comparator.comparingLong(ChainBlock::number).reversed())
            .toList();
    if (heads.size() < needed) {
      return List.of();
    }
    long highest = heads.get(needed - 1).number();
    return heads.stream().filter(head -> head.number() <= highest).distinct().limit(HEADS).toList();
  }

  private static int requests(List<Reply<Round>> replies) {
    return replies.stream()
        .flatMap(reply -> reply.value().stream())
        .mapToInt(Round::requests)
        .max()
        .orElse(0);
  }

  private ChainException disagreement(String what, List<? extends Reply<?>> replies) {
    Set<String> words = new LinkedHashSet<>();
    for (Reply<?> reply : replies) {
      reply.failure().ifPresent(failure -> words.add(failure.getMessage()));
      reply
          .value()
          .filter(Round.class::isInstance)
          .map(Round.class::cast)
          .ifPresent(
              round -> words.add(reply.provider() + " is at block " + round.block().number()));
    }
    return new ChainException(
        "no " + needed + " of the " + all + " providers agree on " + what + words(words), null);
  }

  private static String words(Set<String> words) {
    return words.isEmpty() ? "" : ": " + String.join("; ", words);
  }
}
