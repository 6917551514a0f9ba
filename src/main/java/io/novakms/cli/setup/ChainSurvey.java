package io.novakms.cli.setup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.cli.Output;
import io.novakms.config.KmsConfig;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ChainPace;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.tool.Machine;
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

/** What {@code init} finds out about the chain, the settings that follow, and its report. */
final class ChainSurvey {
  private final List<URI> providers;
  private final Optional<ChainPace> pace;
  private final String failure;

  private ChainSurvey(List<URI> providers, Optional<ChainPace> pace, String failure) {
    this.providers = providers;
    this.pace = pace;
    this.failure = failure;
  }

  /**
   * Asks the providers in turn until one answers. It is not an error if none does. A chain's id
   * counts even if its blocks can't be read.
   */
  static ChainSurvey of(List<URI> providers, Optional<Path> authorities) {
    World world = Machine.world(authorities);
    String failure = "";
    Optional<ChainPace> unmeasured = Optional.empty();
    for (URI provider : providers) {
      try (JsonRpc rpc = Machine.provider(world, provider)) {
        PatientRpc chain = new PatientRpc(rpc);
        BigInteger id = chain.quantity(RpcCall.of("eth_chainId"));
        unmeasured = Optional.of(new ChainPace(id, false, Optional.empty()));
        return new ChainSurvey(providers, Optional.of(ChainPace.measure(rpc, id, chain::read)), "");
      } catch (ChainException e) {
        failure = e.getMessage();
      }
    }
    return new ChainSurvey(providers, unmeasured, failure);
  }

  /** Returns the same findings for nodes that read the chain through {@code others}. */
  ChainSurvey forProviders(List<URI> others) {
    return new ChainSurvey(others, pace, failure);
  }

  /**
   * Returns the settings for this chain.
   *
   * @param chosen a node's configuration with the user's own settings
   * @param hasOwnTick whether the tick of {@code chosen} stays, which permissions then follow
   */
  Map<String, String> settings(KmsConfig chosen, boolean hasOwnTick) {
    if (pace.filter(ChainPace::minesOnDemand).isPresent()) {
      return Map.of();
    }
    if (isDevelopmentChain()) {
      return ChainTiming.forDevelopmentChain();
    }
    Map<String, String> settings =
        new LinkedHashMap<>(ChainTiming.forPublicChain(effectiveInterval(), providers.size()));
    if (hasOwnTick) {
      settings.remove(ChainTiming.TICK);
      settings.put(ChainTiming.CACHE_TTL, ChainTiming.cacheTtl(chosen.tick().interval()));
    }
    return settings;
  }

  /** Development chains have no TLS, so a provider with TLS is taken to count calls. */
  private boolean isDevelopmentChain() {
    return providers.stream().allMatch(url -> "http".equalsIgnoreCase(url.getScheme()))
        && pace.map(ChainTiming::hasDevelopmentId).orElse(true);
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
    KmsConfig.Chain chain = config.chain();
    List<String> lines = new ArrayList<>(List.of(finding()));
    lines.add(
        String.format(
            Locale.ROOT,
            "Settings: %s=%d %s=%d %s=%d %s=%d. Use the same on all nodes.",
            ChainTiming.TICK,
            config.tick().interval().toSeconds(),
            ChainTiming.CONFIRMATIONS,
            chain.confirmations(),
            ChainTiming.MAX_AGE,
            chain.maxAge().toSeconds(),
            ChainTiming.CACHE_TTL,
            chain.registryCacheTtl().toSeconds()));
    Duration confirmation = effectiveInterval().multipliedBy(chain.confirmations());
    lines.add(
        String.format(
            Locale.ROOT,
            "An idle node makes up to %,d calls a day to each provider. Revoking an app takes up"
                + " to %d seconds.",
            ChainTiming.idleCallsADay(config),
            chain.registryCacheTtl().plus(confirmation).toSeconds()));
    return lines;
  }

  private String finding() {
    if (!failure.isEmpty()) {
      return "Warning: the time between blocks could not be measured: "
          + failure
          + ". The settings assume "
          + (isDevelopmentChain()
              ? "a development chain, without confirmations"
              : "a block every " + seconds(effectiveInterval()) + " seconds")
          + "; docs/design/chain.md#settings-for-a-public-chain has those of other chains.";
    }
    String chain = (isDevelopmentChain() ? "The development chain " : "Chain ") + pace.get().id();
    if (pace.get().minesOnDemand()) {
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
}
