package io.novakms.cli.setup;

import io.novakms.cli.Output;
import io.novakms.config.KmsConfig;
import io.novakms.model.ChainIds;
import io.novakms.node.BlockFindings;
import io.novakms.node.Finding;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.safety.SettingRules;
import io.novakms.tool.ChainPace;
import io.novakms.tool.ChainRules;
import io.novakms.tool.Machine;
import io.novakms.tool.ToolException;
import io.novakms.wiring.World;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * What {@code init} finds out about the chain, the settings that follow, and its report.
 *
 * @param failure why no provider returned the chain's blocks; empty if one did
 */
record ChainSurvey(
    List<URI> providers,
    Optional<ChainPace> pace,
    Optional<String> failure,
    Optional<Finding> contractFault) {

  /**
   * Asks the providers in turn until one answers. It is not an error if none does. A chain's id
   * counts even if its blocks can't be read.
   */
  static ChainSurvey of(
      List<URI> providers, KmsConfig.Chain contracts, Optional<Path> authorities, Output output) {
    World world = Machine.world(authorities);
    Optional<String> failure = Optional.empty();
    Optional<ChainPace> unmeasured = Optional.empty();
    for (URI provider : providers) {
      try (JsonRpc rpc = Machine.provider(world, provider)) {
        PatientRpc chain = new PatientRpc(rpc);
        BigInteger id = chain.quantity(RpcCall.of("eth_chainId"));
        unmeasured = Optional.of(new ChainPace(id, ChainPace.Production.UNKNOWN, Optional.empty()));
        ChainPace pace = ChainPace.measure(chain, id, world.clock(), output::progress);
        return new ChainSurvey(
            providers,
            Optional.of(pace),
            Optional.empty(),
            ChainRules.checkContracts(chain, contracts));
      } catch (ChainException e) {
        failure = Optional.of(e.getMessage());
      }
    }
    return new ChainSurvey(providers, unmeasured, failure, Optional.empty());
  }

  /** Returns the same findings for nodes that read the chain through {@code others}. */
  ChainSurvey forProviders(List<URI> others) {
    return new ChainSurvey(others, pace, failure, contractFault);
  }

  /** Returns the faults of the chain for a node with {@code config}, then its unsafe settings. */
  List<Finding> findings(KmsConfig config) {
    KmsConfig.Chain chain = config.chain();
    List<Finding> findings = new ArrayList<>();
    contractFault.ifPresent(findings::add);
    pace.flatMap(
            known ->
                ChainRules.checkBlocks(known, chain.confirmations() > 0, !chain.maxAge().isZero()))
        .ifPresent(findings::add);
    interval()
        .map(time -> BlockFindings.of(time, chain.confirmations(), chain.maxAge()))
        .ifPresent(findings::addAll);
    findings.addAll(SettingRules.check(config, false));
    return findings;
  }

  /**
   * Returns the settings for this chain.
   *
   * @param chosen a node's configuration with the user's own settings
   * @param hasOwnTick whether the tick of {@code chosen} stays, which permissions then follow
   */
  Map<String, String> settings(KmsConfig chosen, boolean hasOwnTick) {
    if (is(ChainPace.Production.ON_DEMAND)) {
      // Only development chains report this mode, and their newest block can have any age.
      return Map.of(ChainTiming.MAX_AGE, "0");
    }
    if (isDevelopmentChain()) {
      return Map.of();
    }
    Map<String, String> settings =
        new LinkedHashMap<>(ChainTiming.forPublicChain(effectiveInterval(), providers.size()));
    if (hasOwnTick) {
      settings.remove(ChainTiming.TICK);
      settings.put(ChainTiming.CACHE_TTL, ChainTiming.cacheTtl(chosen.tick().interval()));
    }
    return settings;
  }

  /** Returns whether a provider has reported the id of a development chain. */
  boolean hasDevelopmentId() {
    return pace.map(ChainPace::id).filter(ChainIds::isDevelopment).isPresent();
  }

  /** Development chains have no TLS, so a provider with TLS is taken to count calls. */
  private boolean isDevelopmentChain() {
    return providers.stream().allMatch(url -> "http".equalsIgnoreCase(url.getScheme()))
        && (pace.isEmpty() || hasDevelopmentId());
  }

  private boolean is(ChainPace.Production production) {
    return pace.filter(known -> known.production() == production).isPresent();
  }

  private Optional<Duration> interval() {
    return pace.flatMap(ChainPace::interval);
  }

  private Duration effectiveInterval() {
    return pace.map(ChainTiming::intervalOf).orElse(ChainTiming.ASSUMED_INTERVAL);
  }

  /** Returns the findings and their consequences for a node with {@code config}, as JSON. */
  ObjectNode json(KmsConfig config) {
    ObjectNode json = Output.object();
    pace.ifPresent(known -> json.put("id", known.id()));
    interval().ifPresent(mean -> json.put("block_interval_ms", mean.toMillis()));
    return json.put("tick_seconds", config.tick().interval().toSeconds())
        .put("confirmations", config.chain().confirmations())
        .put("max_age_seconds", config.chain().maxAge().toSeconds())
        .put("registry_cache_ttl_seconds", config.chain().registryCacheTtl().toSeconds())
        .put("idle_calls_a_day", ChainTiming.idleCallsADay(config));
  }

  /** Returns the same as sentences. */
  List<String> report(KmsConfig config) {
    String settings = String.join(" ", ChainTiming.lines(config));
    String calls = String.format(Locale.ROOT, "%,d", ChainTiming.idleCallsADay(config));
    return List.of(
        finding(),
        "Settings: " + settings + ". Use the same on all nodes.",
        "An idle node makes up to "
            + calls
            + " calls a day to each provider. "
            + revocation(config.chain()));
  }

  /** Refuses settings under which a node would serve and never learn of a removal. */
  void requireRemovalsToCount(KmsConfig.Chain chain) {
    if (awaitsMissingBlocks(chain) && chain.maxAge().isZero()) {
      throw new ToolException(
          "The chain makes no empty blocks, so with CHAIN_CONFIRMATIONS above 0 a removed instance would keep its access without limit. Have the chain make blocks, or set CHAIN_CONFIRMATIONS=0. Nothing was created");
    }
  }

  private boolean awaitsMissingBlocks(KmsConfig.Chain chain) {
    return chain.confirmations() > 0 && pace.filter(ChainPace::lacksBlocks).isPresent();
  }

  private String revocation(KmsConfig.Chain chain) {
    if (awaitsMissingBlocks(chain)) {
      return "Revoking an app takes effect only when further blocks are made.";
    }
    Duration confirmation = effectiveInterval().multipliedBy(chain.confirmations());
    return "Revoking an app takes up to "
        + chain.registryCacheTtl().plus(confirmation).toSeconds()
        + " seconds, as long as the provider shows new blocks.";
  }

  private String finding() {
    if (failure.isPresent()) {
      return "Warning: the time between blocks could not be measured: "
          + failure.get()
          + ". The settings assume "
          + (isDevelopmentChain()
              ? "a development chain, without confirmations"
              : "a block every " + seconds(effectiveInterval()) + " seconds")
          + "; docs/design/chain.md#settings-for-a-public-chain has those of other chains.";
    }
    String chain = (isDevelopmentChain() ? "The development chain " : "Chain ") + pace.get().id();
    if (is(ChainPace.Production.STOPPED)) {
      return chain + " makes no new blocks. The settings assume that you correct that.";
    }
    if (is(ChainPace.Production.ON_DEMAND)) {
      return chain + " makes blocks only on demand.";
    }
    return interval()
        .map(mean -> chain + " makes a block every " + seconds(mean) + " s.")
        .orElse(chain + " has too few blocks to measure the time between them.");
  }

  private static String seconds(Duration time) {
    return BigDecimal.valueOf(Math.round(time.toMillis() / 10.0), 2)
        .stripTrailingZeros()
        .toPlainString();
  }

  /** Hides the providers' URLs, which often contain an API key. */
  @Override
  public String toString() {
    return "ChainSurvey[" + pace + "]";
  }
}
