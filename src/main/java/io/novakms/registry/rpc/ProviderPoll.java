package io.novakms.registry.rpc;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.AwaitableQueue;
import io.novakms.model.Permits;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Asks several providers at once. A provider that hangs delays no other, and blocks a bounded
 * number of workers. Safe for use by many threads.
 */
final class ProviderPoll {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  /** Questions to one provider that are under way. */
  private static final int AT_ONCE = 32;

  /** How many time-outs of a request a question may take, with all that is asked again. */
  private static final int TIMES = 3;

  private final List<Provider> providers;
  private final Map<Provider, Permits> permits;
  private final Scheduler scheduler;
  private final Duration time;
  private final Ticker ticker;

  /** The providers whose limit is in the log, and that have not answered since. */
  private final Set<Provider> limited = ConcurrentHashMap.newKeySet();

  /**
   * A poll of {@code providers}.
   *
   * @param scheduler asks them, and waits
   * @param timeout limit of one request
   * @param ticker measures how long all of them may take
   */
  ProviderPoll(List<Provider> providers, Scheduler scheduler, Duration timeout, Ticker ticker) {
    this.providers = List.copyOf(providers);
    this.permits =
        providers.stream().collect(Collectors.toMap(p -> p, p -> new Permits(AT_ONCE, scheduler)));
    this.scheduler = scheduler;
    this.time = timeout.multipliedBy(TIMES);
    this.ticker = ticker;
  }

  /**
   * What one provider said, or how it failed.
   *
   * @param provider its name
   */
  record Reply<T>(String provider, Optional<T> value, Optional<ChainException> failure) {
    <S> Reply<S> with(S other) {
      return new Reply<>(provider, Optional.of(other), Optional.empty());
    }
  }

  /**
   * Asks all of them, and waits until all have replied, or the replies so far are {@code enough},
   * or the time is over. One that has not replied by then has failed, unless the rest is enough.
   */
  <T> List<Reply<T>> ask(Function<Provider, T> question, Predicate<List<Reply<T>>> enough) {
    return start(question).await(enough);
  }

  /** Asks all of them, and returns at once. */
  <T> Pending<T> start(Function<Provider, T> question) {
    AwaitableQueue<Reply<T>> inbox = new AwaitableQueue<>(scheduler);
    providers.forEach(provider -> start(provider, question, inbox));
    return new Pending<>(inbox);
  }

  /** The replies to one question, which one thread collects in one or more waits. */
  final class Pending<T> {
    private final AwaitableQueue<Reply<T>> inbox;
    private final List<Reply<T>> replies = new ArrayList<>();
    private final long end = ticker.nanos() + time.toNanos();
    private boolean isOver;

    private Pending(AwaitableQueue<Reply<T>> inbox) {
      this.inbox = inbox;
    }

    /** Waits as {@link #ask} does, and returns all replies so far. */
    List<Reply<T>> await(Predicate<List<Reply<T>>> enough) {
      return await(enough, time);
    }

    /** The same, for at most {@code limit}. A provider may still reply after that. */
    List<Reply<T>> await(Predicate<List<Reply<T>>> enough, Duration limit) {
      long now = ticker.nanos();
      boolean isLast = limit.compareTo(Duration.ofNanos(end - now)) >= 0;
      long until = isLast ? end : now + limit.toNanos();
      while (isOpen() && !enough.test(replies)) {
        Optional<Reply<T>> next = poll(until);
        if (next.isEmpty()) {
          if (isLast) {
            isOver = true;
            addSilent(replies);
          }
          break;
        }
        replies.add(next.get());
      }
      return List.copyOf(replies);
    }

    /** Returns whether a provider may still reply. */
    boolean isOpen() {
      return !isOver && replies.size() < providers.size();
    }

    private Optional<Reply<T>> poll(long until) {
      try {
        return inbox.poll(Duration.ofNanos(until - ticker.nanos()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ChainException("interrupted while asking " + JsonRpc.NAME, e);
      }
    }
  }

  private <T> void start(
      Provider provider, Function<Provider, T> question, AwaitableQueue<Reply<T>> inbox) {
    Permits free = permits.get(provider);
    if (!free.tryAcquire(Duration.ZERO)) {
      inbox.add(failed(provider, provider.name() + " has too many requests in progress"));
      return;
    }
    try {
      scheduler.execute(
          () -> {
            try {
              inbox.add(reply(provider, question));
            } finally {
              free.release();
            }
          });
    } catch (RejectedExecutionException e) {
      free.release();
      inbox.add(failed(provider, "this node is too busy to ask " + provider.name()));
    }
  }

  private <T> Reply<T> reply(Provider provider, Function<Provider, T> question) {
    try {
      T answer = question.apply(provider);
      limited.remove(provider);
      return new Reply<>(provider.name(), Optional.of(answer), Optional.empty());
    } catch (ChainException e) {
      // No reading fails while a majority answers, so nothing else would report it.
      if (e instanceof ProviderLimitException && limited.add(provider)) {
        LOG.log(Level.WARNING, "{0}", e.getMessage());
      }
      return new Reply<>(provider.name(), Optional.empty(), Optional.of(e));
    } catch (RuntimeException e) {
      // The outermost entry of this task: no caller would see the exception.
      LOG.log(Level.ERROR, "internal error during a request to " + provider.name(), e);
      return failed(provider, "internal error; see this node's log");
    }
  }

  private <T> void addSilent(List<Reply<T>> replies) {
    for (Provider provider : providers) {
      if (replies.stream().noneMatch(reply -> reply.provider().equals(provider.name()))) {
        replies.add(failed(provider, provider.name() + " did not answer in time"));
      }
    }
  }

  private static <T> Reply<T> failed(Provider provider, String why) {
    return new Reply<>(provider.name(), Optional.empty(), Optional.of(new ChainException(why)));
  }
}
