package io.novakms.registry.rpc;

import io.novakms.config.KmsConfig;
import io.novakms.model.Majority;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.registry.rpc.ProviderAgreement.Comparison;
import io.novakms.registry.rpc.ProviderPoll.Reply;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.stream.Stream;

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
  private final Duration shortestWait;
  private final ProviderAgreement agreement;

  /** The number of the highest head that a majority has confirmed. */
  private final AtomicLong highestHead = new AtomicLong();

  /** Creates a majority of {@code providers}, which {@code scheduler} asks at once. */
  public ProviderQuorum(
      List<Provider> providers, KmsConfig.Chain config, Scheduler scheduler, Ticker ticker) {
    this.maxAge = config.maxAge();
    this.shortestWait = config.timeout().dividedBy(TIMEOUT_DIVISOR);
    this.agreement = new ProviderAgreement(providers, maxAge, ticker);
    this.poll = new ProviderPoll(providers, scheduler, config.timeout(), ticker);
    this.all = providers.size();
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
    List<Reply<Round>> given = having(replies, _ -> true);
    return given.size() >= needed && answers(given, reads).areComplete();
  }

  private static List<Reply<Round>> having(List<Reply<Round>> replies, Predicate<Round> wanted) {
    return replies.stream().filter(reply -> reply.value().filter(wanted).isPresent()).toList();
  }

  /** The wait grows with the lag, so that a fast provider that has stalled can't set the head. */
  private Duration waitForOthers(List<Reply<Round>> replies) {
    ChainBlock shared = candidates(replies).get(0);
    Instant newest =
        rounds(replies)
            .map(Round::block)
            .filter(head -> head.number() > shared.number() + 1)
            .map(ChainBlock::timestamp)
            .max(Comparator.naturalOrder())
            .orElse(shared.timestamp());
    Duration wait = Duration.between(shared.timestamp(), newest).dividedBy(LAG_DIVISOR);
    return wait.compareTo(shortestWait) > 0 ? wait : shortestWait;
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
        answers(having(replies, round -> round.block().number() >= head.number()), reads);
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
    Function<Provider, Round> question =
        provider -> {
          Round there = provider.at(head, reads, DeeperRead.NONE, patience);
          if (!maxAge.isZero()) {
            requireRecent(head, provider.name(), heads.headOf(provider));
          }
          return there;
        };
    return askForBlock(head, reads, false, question);
  }

  private void requireRecent(ChainBlock head, String provider, Optional<ChainBlock> own) {
    if (own.isEmpty()) {
      throw new ChainException(provider + " has not returned its newest block");
    }
    if (own.get().isLaterThan(head, maxAge)) {
      throw new ChainException(
          provider
              + " is at block "
              + own.get().number()
              + ", which is more than CHAIN_MAX_AGE_SECONDS newer, so another provider has stalled");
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
    Predicate<List<Reply<Round>>> hasDeep =
        some -> !needsDeep || agreed(some, reads).flatMap(Round::deep).isPresent();
    List<Reply<Round>> replies =
        poll.ask(question, some -> isEnough(some, reads) && hasDeep.test(some));
    return agreed(replies, reads).orElseThrow(() -> disagreement("block " + pin.number(), replies));
  }

  @Override
  public boolean minesOnDemand() {
    return majority(askUntilAgreed(Provider::minesOnDemand), mines -> mines).orElse(false);
  }

  @Override
  public BigInteger chainId() {
    List<Reply<BigInteger>> replies = askUntilAgreed(Provider::chainId);
    return majority(replies, id -> id).orElseThrow(() -> disagreement("the chain's id", replies));
  }

  private <T> List<Reply<T>> askUntilAgreed(Function<Provider, T> question) {
    return poll.ask(question, some -> majority(some, answer -> answer).isPresent());
  }

  private boolean isEnough(List<Reply<Round>> replies, Set<ContractRead> reads) {
    return agreed(replies, reads)
        .map(round -> round.answers().byRead().values())
        .filter(answers -> answers.stream().noneMatch(RpcResponse.Unknown.class::isInstance))
        .isPresent();
  }

  /** What those say that gave the block which a majority gave; empty where none did. */
  private Optional<Round> agreed(List<Reply<Round>> replies, Set<ContractRead> reads) {
    return majority(replies, Round::block)
        .map(
            block -> {
              List<Reply<Round>> there = having(replies, round -> round.block().equals(block));
              return new Round(block, answers(there, reads), deep(there), requests(there));
            });
  }

  /** What a majority of all providers has in common by {@code key}. */
  private <T, K> Optional<K> majority(List<Reply<T>> replies, Function<T, K> key) {
    List<K> given = replies.stream().flatMap(reply -> reply.value().stream()).map(key).toList();
    return given.stream().filter(one -> Collections.frequency(given, one) >= needed).findFirst();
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
    Set<String> words = new LinkedHashSet<>();
    for (Map.Entry<String, RpcResponse> one : reported.entrySet()) {
      Optional<String> doubt = ContractResponse.doubt(one.getValue());
      if (doubt.isPresent()) {
        words.add(one.getKey() + ": " + doubt.get());
      } else {
        String sense = ContractResponse.sense(one.getValue());
        bySense.computeIfAbsent(sense, _ -> new ArrayList<>()).add(one.getKey());
      }
    }
    for (List<String> providers : bySense.values()) {
      if (providers.size() >= needed) {
        return reported.get(providers.getFirst());
      }
    }
    if (bySense.size() > 1) {
      List<String> camps = bySense.values().stream().map(one -> String.join(" and ", one)).toList();
      words.add("different answers by " + String.join(", against ", camps));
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
        rounds(replies)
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
    return rounds(replies).mapToInt(Round::requests).max().orElse(0);
  }

  private static Stream<Round> rounds(List<Reply<Round>> replies) {
    return replies.stream().flatMap(reply -> reply.value().stream());
  }

  private ChainException disagreement(String what, List<? extends Reply<?>> replies) {
    Set<String> words = new LinkedHashSet<>();
    for (Reply<?> reply : replies) {
      reply.failure().ifPresent(failure -> words.add(failure.getMessage()));
      if (reply.value().orElse(null) instanceof Round round) {
        words.add(reply.provider() + " is at block " + round.block().number());
      }
    }
    return new ChainException(
        "no " + needed + " of the " + all + " providers agree on " + what + words(words));
  }

  private static String words(Set<String> words) {
    return words.isEmpty() ? "" : ": " + String.join("; ", words);
  }
}
