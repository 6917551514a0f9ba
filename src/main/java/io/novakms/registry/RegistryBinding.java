package io.novakms.registry;

import io.novakms.config.KmsConfig;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.KmsRegistryContract;
import io.novakms.registry.rpc.PinnedReads;
import io.novakms.registry.rpc.UnreadableException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Compares a node's settings with the app and the app registry to which {@code KMSRegistry} is
 * bound. A value that is zero, or that the contract refuses to give, contradicts no setting.
 * Thread-safe.
 */
final class RegistryBinding {
  /** How long an answer is used, so that a node that waits for its registration makes few calls. */
  static final Duration MAX_AGE = Duration.ofMinutes(1);

  private final KmsConfig.Chain settings;
  private final KmsRegistryContract kms;
  private final PinnedReads reads;
  private final Ticker ticker;
  private volatile Optional<Answer> last = Optional.empty();

  private record Answer(Optional<String> mismatch, long atNanos) {}

  RegistryBinding(KmsConfig.Chain settings, PinnedReads reads, Ticker ticker) {
    this.settings = settings;
    this.kms = new KmsRegistryContract(settings.kmsRegistry());
    this.reads = reads;
    this.ticker = ticker;
  }

  /** See {@link Chain#wrongSettings}. */
  Optional<String> mismatch() {
    long now = ticker.nanos();
    if (last.filter(answer -> now - answer.atNanos() < MAX_AGE.toNanos()).isEmpty()) {
      try {
        last = Optional.of(new Answer(compare(), now));
      } catch (ChainException | UnreadableException e) {
        // Unknown: the former answer stays, and the next call asks again.
      }
    }
    return last.flatMap(Answer::mismatch);
  }

  private Optional<String> compare() {
    Set<ContractRead> both = new LinkedHashSet<>(List.of(kms.kmsAppId(), kms.novaAppRegistry()));
    CallResults answers = reads.read(_ -> both).answers();
    List<String> faults = new ArrayList<>();
    BigInteger app = settings.kmsAppId().value();
    answers
        .decodeUnlessRefused(kms.kmsAppId(), hex -> AbiReader.of(hex).number(0))
        .filter(bound -> bound.signum() != 0 && !bound.equals(app))
        .ifPresent(bound -> faults.add(fault("KMS_APP_ID", app, "kmsAppId", bound)));
    Wallet apps = settings.appRegistry();
    answers
        .decodeUnlessRefused(kms.novaAppRegistry(), hex -> AbiReader.of(hex).wallet(0))
        .filter(bound -> !bound.equals(Wallet.NOBODY) && !bound.equals(apps))
        .ifPresent(
            bound ->
                faults.add(fault("NOVA_APP_REGISTRY_ADDRESS", apps, "novaAppRegistry", bound)));
    return faults.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(". ", faults)
                + ". Correct the node's settings, check KMS_REGISTRY_ADDRESS, and restart the node");
  }

  private static String fault(String setting, Object own, String getter, Object bound) {
    return setting + " is " + own + ", but KMSRegistry." + getter + "() is " + bound;
  }
}
