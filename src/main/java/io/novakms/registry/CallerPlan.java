package io.novakms.registry;

import static io.novakms.registry.rpc.UnreadableException.ifReadable;

import io.novakms.model.AppId;
import io.novakms.model.AppVersion;
import io.novakms.model.KmsException;
import io.novakms.model.Parsing;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.ReadPlan;
import io.novakms.registry.rpc.UnreadableException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What it takes to know whether a wallet may call: its instance, that instance's app, its version,
 * and the app's first version (protocol, section 2).
 */
record CallerPlan(AppRegistryContract apps, Wallet wallet) implements ReadPlan {
  /** A record whose status can refuse the wallet, with the components of {@link Removal}. */
  record Subject(AppId app, String name, BigInteger since, boolean isRemoved) {}

  @Override
  public Set<ContractRead> needed(CallResults known) {
    Set<ContractRead> needed = new LinkedHashSet<>();
    needed.add(apps.getInstanceByWallet(wallet));
    // An unreadable record calls for no further reads; the judgement decodes the same answers.
    Instance instance = ifReadable(() -> instance(known)).flatMap(found -> found).orElse(null);
    if (instance != null) {
      needed.addAll(List.of(app(instance), version(instance)));
      needed.addAll(Enrollment.reads(apps, instance.appId()));
    }
    return needed;
  }

  /**
   * Judges by {@code answers}.
   *
   * @throws KmsException of kind UNAUTHORIZED where the registry does not know the wallet, of kind
   *     FORBIDDEN where it does, and the wallet may not call
   * @throws ChainException where the contract did not answer: that says nothing about the wallet
   */
  AppCaller judge(CallResults answers) {
    try {
      Instance instance = instance(answers).orElseThrow(this::unknown);
      check(instance.wallet().equals(wallet), "its record belongs to another wallet");
      check(instance.status() == InstanceStatus.ACTIVE, "its instance is not ACTIVE");
      check(instance.zkVerified(), "its instance's attestation is not verified");
      checkApp(instance, answers.decode(app(instance), AppRecord::translate));
      checkVersion(instance, answers.decode(version(instance), VersionRecord::translate));
      AppVersion version = answers.decode(version(instance), VersionRecord::forPolicies);
      return new AppCaller(
          instance.appId(),
          instance.id(),
          key(instance),
          wallet,
          Optional.of(version),
          Optional.of(Enrollment.read(apps, instance.appId(), answers)),
          Optional.empty());
    } catch (UnreadableException e) {
      if (e.isUnanswered()) {
        throw new ChainException("the record of " + wallet + ": " + e.getMessage(), e);
      }
      throw forbidden("its record can't be read: " + e.getMessage());
    }
  }

  /** Returns the wallet's instance, app and version, as far as they exist and can be read. */
  List<Subject> subjects(CallResults answers) {
    List<Subject> found = new ArrayList<>();
    try {
      instance(answers)
          .filter(instance -> instance.wallet().equals(wallet))
          .ifPresent(instance -> addSubjects(instance, answers, found));
    } catch (UnreadableException e) {
      // An unreadable record shows no removal, and admits nobody.
    }
    return found;
  }

  private void addSubjects(Instance instance, CallResults answers, List<Subject> found) {
    AppId id = instance.appId();
    BigInteger registeredAt = BigInteger.valueOf(instance.registeredAt().getEpochSecond());
    boolean isStopped = instance.status() != InstanceStatus.ACTIVE;
    found.add(new Subject(id, wallet.address(), registeredAt, isStopped));

    AppStatus status = answers.decode(app(instance), AppRecord::translate).status();
    BigInteger createdAt = answers.decode(app(instance), AppRecord::createdAt);
    found.add(new Subject(id, Removal.APP, createdAt, status != AppStatus.ACTIVE));

    AppVersion version = answers.decode(version(instance), VersionRecord::forPolicies);
    boolean isRevoked =
        answers.decode(version(instance), VersionRecord::translate).status()
            == VersionStatus.REVOKED;
    found.add(new Subject(id, Removal.ofVersion(version.id()), version.enrolledAt(), isRevoked));
  }

  private Optional<Instance> instance(CallResults answers) {
    return Instance.read(answers, apps.getInstanceByWallet(wallet));
  }

  private ContractRead app(Instance instance) {
    return apps.getApp(instance.appId());
  }

  private ContractRead version(Instance instance) {
    return apps.getVersion(instance.appId(), instance.versionId());
  }

  private void checkApp(Instance instance, AppRecord app) {
    // App id 0 derives the cluster's own keys.
    check(!instance.appId().equals(AppId.CLUSTER), "app id 0 is reserved");
    check(app.id().equals(instance.appId()), "there is no such app");
    check(app.status() == AppStatus.ACTIVE, "its app is not ACTIVE");
  }

  private void checkVersion(Instance instance, VersionRecord version) {
    check(version.id().equals(instance.versionId()), "there is no such version of its app");
    check(version.status() != VersionStatus.REVOKED, "its version is REVOKED");
  }

  private TeePublicKey key(Instance instance) {
    return Parsing.attempt(() -> TeePublicKey.parse(instance.teePublicKey()))
        .orElseThrow(() -> forbidden("its registered teePubkey is not a P-384 key"));
  }

  private void check(boolean condition, String otherwise) {
    if (!condition) {
      throw forbidden(otherwise);
    }
  }

  private KmsException unknown() {
    return KmsException.unauthorized("wallet " + wallet + " is not registered in NovaAppRegistry");
  }

  private KmsException forbidden(String why) {
    return KmsException.forbidden(
        "wallet " + wallet + " may not call: " + why + " in NovaAppRegistry");
  }
}
