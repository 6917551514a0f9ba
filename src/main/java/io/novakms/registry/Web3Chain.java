package io.novakms.registry;

import io.novakms.config.KmsConfig;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Permits;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.AppOwners.ActiveApp;
import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.registry.rpc.ChainSource;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.KmsRegistryContract;
import io.novakms.registry.rpc.LastKnown;
import io.novakms.registry.rpc.PinnedReads;
import io.novakms.registry.rpc.PinnedReads.Reading;
import io.novakms.registry.rpc.Provider;
import io.novakms.registry.rpc.ProviderDissent;
import io.novakms.registry.rpc.ProviderQuorum;
import io.novakms.registry.rpc.RetryDeadline;
import io.novakms.registry.rpc.Round;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcTransport;
import io.novakms.registry.rpc.UnreadableException;
import io.novakms.registry.tx.HashSubmitter;
import io.novakms.registry.tx.Submission;
import io.novakms.tee.Tee;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The chain over JSON-RPC. Safe for use by many threads. Every HTTP request is bounded in time by
 * {@code CHAIN_TIMEOUT_SECONDS}, and every call to a few of them.
 */
public final class Web3Chain
    implements Chain,
        ChainFacts,
        AppDirectory,
        RegisteredApps.Register,
        AppOwners.Source,
        AppStatuses,
        AutoCloseable {
  private final List<JsonRpc> rpcs;
  private final List<Provider> providers;
  private final ChainSource source;
  private final PinnedReads reads;
  private final CallerRenewal renewal;
  private final AppRegistryContract apps;
  private final MembershipPlan membership;
  private final SnapshotAssembler assembler;
  private final RegistryBinding binding;
  private final HashConfirmation confirmation;
  private final BlockMeter meter = new BlockMeter();
  private final HashSubmitter submitter;
  private final Permits submitting;
  private final Duration patience;
  private final Ticker ticker;
  private final Wallet kmsRegistry;

  /** What the contracts last answered; null before the first reading. */
  private volatile Known known;

  /** The chain's id; null before it was asked for. */
  private volatile BigInteger chainId;

  /** Empty for a reader that serves no apps. */
  private volatile Optional<RemovalLog> removals = Optional.empty();

  /**
   * A chain that nothing has been asked of yet.
   *
   * @param config how to reach it, and which contracts to trust
   * @param tee signs transactions
   * @param clock tells how old a block is
   * @param ticker measures how long a transaction, or a head that went back, has been waiting
   * @param transports carries the requests
   * @param scheduler asks several providers at once, and sends the parts of a batch that is too
   *     large for one request
   * @param listener is notified of each request
   */
  public Web3Chain(
      KmsConfig.Chain config,
      Tee tee,
      Clock clock,
      Ticker ticker,
      RpcTransport.Factory transports,
      Scheduler scheduler,
      ChainListener listener) {
    KmsRegistryContract kms = new KmsRegistryContract(config.kmsRegistry());
    this.ticker = ticker;
    this.kmsRegistry = config.kmsRegistry();
    this.rpcs = JsonRpc.toAll(config, transports, scheduler, ticker, listener);
    this.providers = rpcs.stream().map(Provider::new).toList();
    this.source =
        providers.size() == 1
            ? providers.getFirst()
            : new ProviderQuorum(providers, config, scheduler, ticker);
    this.reads = new PinnedReads(source, config, clock, ticker);
    this.apps = new AppRegistryContract(config.appRegistry());
    this.renewal = new CallerRenewal(reads, apps);
    this.membership = new MembershipPlan(kms, apps, config.kmsAppId());
    this.assembler = new SnapshotAssembler(membership, config.kmsAppId());
    this.binding = new RegistryBinding(config, reads, ticker);
    this.confirmation = new HashConfirmation(config.confirmations(), ticker);
    this.submitter = new HashSubmitter(rpcs, kms, tee, config.resubmitAfter(), ticker);
    this.submitting = new Permits(1, scheduler);
    this.patience = config.timeout();
  }

  @Override
  public ChainSnapshot read() {
    long start = ticker.nanos();
    Known before = known;
    LastKnown former = before == null ? LastKnown.NONE : before.former;
    Reading reading =
        reads.read(membership, Optional.ofNullable(before).map(Known::reading), former);
    meter.saw(reading.head());
    LastKnown now = former.after(reading.answers(), start);
    ChainSnapshot snapshot = reading.unchanged() ? before.snapshot : assemble(reading, now, start);
    ChainSnapshot judged = withConfirmation(snapshot, reading);
    known = new Known(reading, now, judged, start);
    return judged;
  }

  private ChainSnapshot assemble(Reading reading, LastKnown former, long start) {
    try {
      return assembler.assemble(reading, former, start);
    } catch (ChainException e) {
      ChainException failure = MissingContract.explain(e, reading.answers(), membership, rpcs);
      // A node that has never read the members may have the wrong contract or app.
      if (known != null || !assembler.isHashKnown(reading.answers())) {
        throw failure;
      }
      throw wrongSettings()
          .map(wrong -> new ChainException(failure.getMessage() + ". " + wrong, failure))
          .orElse(failure);
    }
  }

  @Override
  public Optional<String> wrongSettings() {
    return binding.mismatch();
  }

  /** {@code snapshot} at the block of {@code reading}, with what its hash still waits for. */
  private ChainSnapshot withConfirmation(ChainSnapshot snapshot, Reading reading) {
    Optional<SecretHash> hash = snapshot.masterSecretHash();
    if (hash.isEmpty()) {
      confirmation.none();
    }
    if (hash.isEmpty() || confirmation.isConfirmed(hash.get(), reading.block(), reading.head())) {
      return snapshot.seenAt(reading.block(), Optional.empty(), reading.requests());
    }
    int more = 0;
    Optional<Round> deep = reading.deep();
    if (reading.unchanged()) {
      deep = reads.deep(membership, reading.head());
      more++;
    }
    Optional<ChainBlock> earlier =
        deep.filter(round -> assembler.hashIfKnown(round.answers()).equals(hash)).map(Round::block);
    Optional<String> awaited = confirmation.awaited(hash.get(), reading.head(), earlier);
    if (awaited.isPresent()) {
      more++;
      if (minesOnDemand()) {
        confirmation.confirm(hash.get());
        awaited = Optional.empty();
      }
    }
    return snapshot.seenAt(reading.block(), awaited, reading.requests() + more);
  }

  private boolean minesOnDemand() {
    try {
      return source.minesOnDemand();
    } catch (ChainException e) {
      // Unknown: the blocks will tell.
      return false;
    }
  }

  @Override
  public Submission submit(SecretHash hash) {
    if (!submitting.tryAcquire(patience)) {
      throw new ChainException("an earlier tick is still waiting for the transaction");
    }
    try {
      return submitter.submit(hash);
    } finally {
      submitting.release();
    }
  }

  /** Lets the next reading ask all providers, except those whose {@code Retry-After} lasts. */
  public void endBackOff() {
    providers.forEach(Provider::endBackOff);
  }

  /** Returns why {@code wallet} could not pay for setting a hash; see {@link HashSubmitter}. */
  public Optional<String> whyUnpayable(Wallet wallet) {
    return submitter.whyUnpayable(wallet);
  }

  /**
   * Returns the balance of {@code wallet} in wei, as the first provider that answers reports it. No
   * majority confirms it, so it is for display only.
   *
   * @throws ChainException if no provider answers
   */
  public BigInteger balance(Wallet wallet) {
    ChainException failure = new ChainException("no provider returned a balance");
    for (JsonRpc rpc : rpcs) {
      try {
        return rpc.quantity(RpcCall.of("eth_getBalance", wallet.address(), "latest"));
      } catch (ChainException e) {
        failure = e;
      }
    }
    throw failure;
  }

  /** Returns a digest of the members and the hash at the last reading; empty before the first. */
  public String registryDigest() {
    Known last = known;
    return last == null ? "" : last.snapshot.digest();
  }

  /** Returns the time between blocks, once the readings have shown it. Sends no request. */
  public Optional<Duration> blockInterval() {
    return meter.interval();
  }

  /** See {@link ChainSource#dissent}. */
  public List<ProviderDissent> dissent() {
    return source.dissent();
  }

  /** Returns whether {@link #chainId} answers without a request. */
  public boolean knowsChainId() {
    return chainId != null;
  }

  /**
   * Returns the chain's id (EIP-155). It is asked for once, and every later reading then rejects a
   * provider that serves another chain.
   */
  @Override
  public BigInteger chainId() {
    BigInteger id = chainId;
    if (id == null) {
      id = source.chainId();
      for (Provider provider : providers) {
        provider.requireChain(id);
      }
      chainId = id;
    }
    return id;
  }

  @Override
  public Wallet kmsRegistry() {
    return kmsRegistry;
  }

  @Override
  public Instant newestBlockTime() {
    return verifiedBlock().timestamp();
  }

  /**
   * Returns the highest app id at the block of the last tick. Ids are consecutive from 1.
   *
   * @throws ChainException if the chain can't be asked at that block
   */
  public AppId lastApp() {
    ContractRead own = apps.appCount();
    ContractRead platforms = apps.getAppCount();
    CallResults results = reads.at(verifiedBlock(), new LinkedHashSet<>(List.of(own, platforms)));
    try {
      ContractRead count = results.isRefused(own) ? platforms : own;
      return new AppId(results.decode(count, hex -> AbiReader.of(hex).number(0)));
    } catch (UnreadableException e) {
      throw new ChainException("the number of apps can't be read: " + e.getMessage(), e);
    }
  }

  private ChainBlock verifiedBlock() {
    Known last = known;
    if (last == null) {
      throw new ChainException("this node has not verified a block yet");
    }
    return last.snapshot.block();
  }

  /** Reports the removals that look-ups show to {@code log}, and refuses those that are undone. */
  public void follow(RemovalLog log) {
    removals = Optional.of(log);
  }

  /** Returns how often the chain has gone back by more than a few blocks. Sends no request. */
  public long setbacks() {
    return reads.setbacks();
  }

  @Override
  public AppCaller find(Wallet wallet) {
    return findAll(List.of(wallet)).get(0).get();
  }

  /** Reads all of them at one block, in as many requests as a single one takes. */
  @Override
  public List<Attempt<AppCaller>> findAll(List<Wallet> wallets) {
    Reading reading = reads.read(new CallersPlan(apps, wallets));
    Optional<RemovalCheck> check = removals.map(log -> new RemovalCheck(log, reads, reading));
    return wallets.stream().map(wallet -> Attempt.of(() -> admit(wallet, reading, check))).toList();
  }

  @Override
  public Renewed renew(List<Wallet> wallets, long now) {
    Known tick = known;
    Map<Wallet, AppCaller> same =
        tick == null || tick.reading.doubt().isPresent()
            ? Map.of()
            : renewal.unchangedAt(tick.snapshot.block(), wallets, this::isNeverRemoved);
    List<Wallet> others = wallets.stream().filter(wallet -> !same.containsKey(wallet)).toList();
    Iterator<Attempt<AppCaller>> fresh =
        others.isEmpty() ? Collections.emptyIterator() : findAll(others).iterator();
    List<Attempt<AppCaller>> found = new ArrayList<>();
    for (Wallet wallet : wallets) {
      found.add(same.containsKey(wallet) ? Attempt.of(() -> same.get(wallet)) : fresh.next());
    }
    return new Renewed(found, same.isEmpty() ? now : tick.readAt);
  }

  /**
   * Another member may have seen a removal that came and went between two renewals here. If the
   * removals are unknown, the next renewal finds it.
   */
  private boolean isNeverRemoved(AppCaller caller) {
    Optional<List<Removal>> noted =
        removals.flatMap(log -> Attempt.of(() -> log.of(caller.appId())).result());
    return noted.orElse(List.of()).stream().noneMatch(removal -> removal.concerns(caller));
  }

  private AppCaller admit(Wallet wallet, Reading reading, Optional<RemovalCheck> check) {
    renewal.forget(wallet);
    CallerPlan plan = new CallerPlan(apps, wallet);
    Supplier<AppCaller> registry = () -> judge(plan, reading);
    AppCaller caller = check.isPresent() ? check.get().admit(plan, registry) : registry.get();
    renewal.remember(wallet, reading.answers());
    return caller;
  }

  private static AppCaller judge(CallerPlan plan, Reading reading) {
    try {
      return plan.judge(reading.answers());
    } catch (KmsException e) {
      // What an earlier state does not permit yet, the newest may.
      if (e.kind() != Kind.UNAVAILABLE && reading.doubt().isPresent()) {
        throw new ChainException(reading.doubt().get(), e);
      }
      throw e;
    }
  }

  @Override
  public Map<AppId, Boolean> registered(Set<AppId> asked) {
    AppsPlan plan = new AppsPlan(apps, asked);
    Reading reading = reads.read(plan);
    Map<AppId, Boolean> judged = plan.judge(reading.answers());
    // What an earlier state does not have yet, the newest may.
    reading.doubt().ifPresent(doubt -> judged.values().removeIf(has -> !has));
    return judged;
  }

  @Override
  public Optional<ActiveApp> ownerIfActive(AppId app) {
    Reading reading = reads.read(_ -> new LinkedHashSet<>(Enrollment.reads(apps, app)));
    Optional<ActiveApp> owner = AppsPlan.ifActive(apps, app, reading.answers());
    // An app that an earlier state lacks may exist in the newest.
    if (owner.isEmpty() && reading.doubt().isPresent()) {
      throw new ChainException(reading.doubt().get());
    }
    return owner;
  }

  /** A status that has changed since the confirmed block is unknown. */
  @Override
  public Map<AppId, AppStatus> statuses(Set<AppId> asked) {
    AppsPlan plan = new AppsPlan(apps, asked);
    Reading reading = reads.read(plan);
    if (reading.doubt().isPresent()) {
      throw new ChainException(reading.doubt().get());
    }
    Map<AppId, AppStatus> statuses = plan.statuses(reading.answers());
    if (!reading.block().equals(reading.head())) {
      Round newest =
          source.newest(plan.needed(reading.answers()), RetryDeadline.of(ticker, patience));
      statuses.entrySet().retainAll(plan.statuses(newest.answers()).entrySet());
    }
    return statuses;
  }

  /** Closes idle connections to the chain's nodes. */
  @Override
  public void close() {
    rpcs.forEach(JsonRpc::close);
  }

  private record Known(Reading reading, LastKnown former, ChainSnapshot snapshot, long readAt) {}
}
