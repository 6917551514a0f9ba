package io.novakms.registry;

import static io.novakms.registry.rpc.UnreadableException.ifReadable;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.AppId;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.LastKnown;
import io.novakms.registry.rpc.PinnedReads.Reading;
import io.novakms.registry.rpc.UnreadableException;
import java.lang.System.Logger.Level;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes a {@link ChainSnapshot} of what the contracts answered. Who is listed counts, unless the
 * record says that there is no such instance, or that it is of another app. A record that was not
 * answered, or that this node does not understand, is unknown: where it was not answered, its
 * former value stays, with its age.
 */
record SnapshotAssembler(MembershipPlan plan, AppId app) {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  /**
   * The snapshot that {@code reading} gives.
   *
   * @param former what the contracts last answered, this reading included
   * @param nanos when it began, on the ticker
   * @throws ChainException where the hash or who is a member is unknown
   */
  ChainSnapshot assemble(Reading reading, LastKnown former, long nanos) {
    CallResults answers = former.fill(reading.answers(), plan::mayKeep);
    Optional<SecretHash> hash = hash(answers);
    Found found = new Found(answers, read -> former.age(read, nanos).orElse(Duration.ZERO));
    records(answers).forEach(found::add);
    return new ChainSnapshot(
        reading.block(),
        hash,
        Optional.empty(),
        List.copyOf(found.members.values()),
        found.ages,
        found.unknown,
        found.contradicted,
        reading.requests());
  }

  /** The hash that is set, by {@code answers}; empty where none is, or that is unknown. */
  Optional<SecretHash> hashIfKnown(CallResults answers) {
    return ifReadable(() -> decoded(answers)).flatMap(hash -> hash);
  }

  /** Returns whether {@code KMSRegistry} has answered with a hash, which may be zero. */
  boolean isHashKnown(CallResults answers) {
    return ifReadable(() -> decoded(answers)).isPresent();
  }

  private Optional<SecretHash> decoded(CallResults answers) {
    byte[] bytes = answers.decode(plan.hash(), hex -> AbiReader.of(hex).word(0));
    return Arrays.equals(bytes, new byte[SecretHash.BYTES])
        ? Optional.empty()
        : Optional.of(SecretHash.of(bytes));
  }

  private Optional<SecretHash> hash(CallResults answers) {
    try {
      return decoded(answers);
    } catch (UnreadableException e) {
      throw new ChainException(
          "the master secret's hash can't be read from KMS_REGISTRY_ADDRESS: " + e.getMessage(), e);
    }
  }

  /** The read of each member's record, by the member's wallet. */
  private Map<Wallet, ContractRead> records(CallResults answers) {
    Map<Wallet, ContractRead> records = new LinkedHashMap<>();
    try {
      if (plan.isLegacy(answers)) {
        newest(answers).forEach((wallet, id) -> records.put(wallet, plan.instance(id)));
      } else {
        plan.listed(answers).forEach(wallet -> records.put(wallet, plan.instance(wallet)));
      }
    } catch (UnreadableException e) {
      throw new ChainException(
          "the members of KMS_APP_ID can't be read from NOVA_APP_REGISTRY_ADDRESS: "
              + e.getMessage(),
          e);
    }
    return records;
  }

  /**
   * The newest instance of each wallet in an older registry, where a wallet may have several. Only
   * that one counts, whatever its record is: an older one must not replace it where it has stopped
   * or can't be read.
   */
  private Map<Wallet, BigInteger> newest(CallResults answers) {
    Map<Wallet, BigInteger> newest = new LinkedHashMap<>();
    for (BigInteger version : plan.versions(answers)) {
      Optional<Set<BigInteger>> ids =
          unlessMalformed("the instances of version " + version, () -> plan.ids(answers, version));
      for (BigInteger id : ids.orElse(Set.of())) {
        ContractRead record = plan.instance(id);
        unlessMalformed("instance " + id, () -> answers.decode(record, Instance::walletOf))
            .ifPresent(wallet -> newest.merge(wallet, id, BigInteger::max));
      }
    }
    return newest;
  }

  /**
   * What {@code value} gives; empty where that is malformed.
   *
   * @throws UnreadableException where it was not answered: it may be of any wallet's newest
   *     instance
   */
  private static <T> Optional<T> unlessMalformed(String what, Supplier<T> value) {
    try {
      return Optional.of(value.get());
    } catch (UnreadableException e) {
      if (e.isUnanswered()) {
        throw e;
      }
      LOG.log(Level.WARNING, "{0} cannot be read: {1}", what, e.getMessage());
      return Optional.empty();
    }
  }

  /** What has been found so far, of one reading. */
  private final class Found {
    private final CallResults answers;
    private final Function<ContractRead, Duration> age;
    private final Map<Wallet, Member> members = new LinkedHashMap<>();
    private final Map<Wallet, Duration> ages = new LinkedHashMap<>();
    private final Map<Wallet, String> unknown = new LinkedHashMap<>();
    private final Map<Wallet, String> contradicted = new LinkedHashMap<>();

    Found(CallResults answers, Function<ContractRead, Duration> age) {
      this.answers = answers;
      this.age = age;
    }

    void add(Wallet wallet, ContractRead record) {
      try {
        Optional<Instance> found = Instance.read(answers, record);
        if (found.isEmpty() || !found.get().appId().equals(app)) {
          contradicted.put(
              wallet,
              found.isEmpty()
                  ? "the registry has no instance"
                  : "its instance belongs to another app");
          return;
        }
        Instance instance = found.get();
        if (!instance.wallet().equals(wallet)) {
          throw UnreadableException.malformed("its record belongs to another wallet");
        }
        // An older registry goes on listing what has stopped; a newer one does not.
        if (plan.isLegacy(answers) && instance.status() != InstanceStatus.ACTIVE) {
          return;
        }
        members.put(wallet, member(instance));
        Duration versionAge = age.apply(plan.version(instance.versionId()));
        Duration oldest = Collections.max(List.of(age.apply(record), versionAge));
        if (!oldest.isZero()) {
          ages.put(wallet, oldest);
        }
      } catch (UnreadableException why) {
        unknown.put(wallet, why.getMessage());
      }
    }

    private Member member(Instance instance) {
      try {
        VersionRecord version =
            answers.decode(plan.version(instance.versionId()), VersionRecord::translate);
        if (!version.id().equals(instance.versionId())) {
          throw UnreadableException.malformed("there is no such version");
        }
        return new Member(instance, version.status());
      } catch (UnreadableException e) {
        throw e.of("its version");
      }
    }
  }
}
