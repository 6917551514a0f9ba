package io.novakms.registry;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.KmsRegistryContract;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.rpc.UnreadableException;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.registry.tx.RevertReason;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What the two contracts say to their owner now, one question after the other, at the newest block:
 * everything that is there, be it a member or not. Nodes read through {@link Web3Chain}.
 *
 * <p>Every method throws {@link ChainException} if the chain does not answer, and another {@link
 * KmsException} if the contract or the record does not exist.
 */
public final class OwnedContracts {
  /** An id that no registry has given to an app. */
  private static final AppId UNUSED_APP = AppId.of(Long.MAX_VALUE);

  /** Each name takes one request. */
  private static final int MAX_COMPARED = 50;

  private final PatientRpc rpc;
  private final AppRegistryContract apps;
  private final KmsRegistryContract kms;

  /** The contracts at these addresses. */
  public OwnedContracts(PatientRpc rpc, Wallet appRegistry, Wallet kmsRegistry) {
    this.rpc = rpc;
    this.apps = new AppRegistryContract(appRegistry);
    this.kms = new KmsRegistryContract(kmsRegistry);
  }

  /** Who owns {@code contract}. */
  public Wallet owner(Wallet contract) {
    return ask(ContractRead.of(contract, "owner"), hex -> AbiReader.of(hex).wallet(0));
  }

  /** The master secret's hash; empty where none is set. */
  public Optional<SecretHash> masterSecretHash() {
    byte[] hash = ask(kms.masterSecretHash(), hex -> AbiReader.of(hex).word(0));
    return new BigInteger(hash).signum() == 0 ? Optional.empty() : Optional.of(SecretHash.of(hash));
  }

  /** How many versions {@code app} has; they count from one. */
  public BigInteger latestVersion(AppId app) {
    return app(app).latestVersionId();
  }

  /** Returns the newest of the last 50 versions of {@code app} that is called {@code name}. */
  public Optional<BigInteger> versionNamed(AppId app, String name) {
    return Stream.iterate(
            latestVersion(app), id -> id.signum() > 0, id -> id.subtract(BigInteger.ONE))
        .limit(MAX_COMPARED)
        .filter(id -> ask(apps.getVersion(app, id), VersionRecord::nameOf).equals(name))
        .findFirst();
  }

  /** Returns the first of the first 50 apps that is called {@code name}. */
  public Optional<AppId> appNamed(String name) {
    for (int id = 1; id <= MAX_COMPARED; id++) {
      try {
        if (listing(AppId.of(id)).metadata().equals(name)) {
          return Optional.of(AppId.of(id));
        }
      } catch (KmsException e) {
        if (e.kind() != Kind.NOT_FOUND) {
          throw e;
        }
        // Ids have no gaps.
        break;
      }
    }
    return Optional.empty();
  }

  /** Returns the owner, contract and name of {@code app}. */
  public AppListing listing(AppId app) {
    return askApp(app, AppListing::translate);
  }

  /** Returns the app that {@code KMSRegistry} is bound to; empty if it is not bound yet. */
  public Optional<AppId> kmsApp() {
    BigInteger id =
        ask(ContractRead.of(kms.address(), "kmsAppId"), hex -> AbiReader.of(hex).number(0));
    return id.signum() == 0 ? Optional.empty() : Optional.of(new AppId(id));
  }

  /**
   * Returns whether the app registry is the Nova platform's. That one returns zeros for an unknown
   * app, whereas this project's reverts.
   */
  public boolean isPlatform() {
    ContractRead read = apps.getApp(UNUSED_APP);
    RpcResponse answer = rpc.read(read.at("latest"));
    if (answer instanceof RpcResponse.Failure failure && failure.isRevert()) {
      // Some providers leave out the reason.
      return false;
    }
    return decode(read, answer, AppRecord::idOf).value().signum() == 0;
  }

  private <T> T askApp(AppId app, Function<String, T> decode) {
    return ask(
        apps.getApp(app),
        hex -> {
          if (AppRecord.idOf(hex).value().signum() == 0) {
            throw new KmsException(Kind.NOT_FOUND, apps.address() + " has no app " + app);
          }
          return decode.apply(hex);
        });
  }

  /** The instance that {@code wallet} had last; empty where it never had one. */
  public Optional<Instance> instance(Wallet wallet) {
    return ask(apps.getInstanceByWallet(wallet), Instance::translate);
  }

  /** All that were ever registered of {@code app}, by their ids. */
  public List<Instance> instances(AppId app) {
    return versionIds(latestVersion(app)).flatMap(id -> instances(app, id).stream()).toList();
  }

  /** Returns all instances that were ever registered with one version of {@code app}. */
  public List<Instance> instances(AppId app, BigInteger version) {
    List<BigInteger> ids =
        ask(
            apps.getInstancesForVersion(app, version),
            hex -> AbiReader.of(hex).array(0, MembershipPlan.MAX_INSTANCES, AbiReader::number));
    return ids.stream()
        .flatMap(id -> ask(apps.getInstance(id), Instance::translate).stream())
        .toList();
  }

  /** Returns the status and the number of versions of {@code app}. */
  public AppRecord app(AppId app) {
    return askApp(app, AppRecord::translate);
  }

  /** Returns whether the registry has {@code app}. A provider's failure is an exception. */
  public boolean has(AppId app) {
    ContractRead read = apps.getApp(app);
    RpcResponse answer = rpc.read(read.at("latest"));
    if (answer instanceof RpcResponse.Failure failure && failure.isRevert()) {
      return false;
    }
    return decode(read, answer, AppRecord::idOf).equals(app);
  }

  /** Returns one version of {@code app}. */
  public VersionListing version(AppId app, BigInteger id) {
    VersionListing version = ask(apps.getVersion(app, id), VersionListing::translate);
    if (version.id().signum() == 0) {
      throw new KmsException(Kind.NOT_FOUND, "app " + app + " has no version " + id);
    }
    return version;
  }

  /** Returns all versions of {@code app}, oldest first. */
  public List<VersionListing> versions(AppRecord app) {
    return versionIds(app.latestVersionId()).map(id -> version(app.id(), id)).toList();
  }

  private static Stream<BigInteger> versionIds(BigInteger latest) {
    return Stream.iterate(
        BigInteger.ONE, id -> id.compareTo(latest) <= 0, id -> id.add(BigInteger.ONE));
  }

  private <T> T ask(ContractRead read, Function<String, T> decode) {
    return decode(read, rpc.read(read.at("latest")), decode);
  }

  private <T> T decode(ContractRead read, RpcResponse answer, Function<String, T> decode) {
    if (answer instanceof RpcResponse.Failure failure && failure.isRevert()) {
      throw RevertReason.isKnown(failure)
          ? new KmsException(Kind.NOT_FOUND, read.contract() + " says " + RevertReason.of(failure))
          : another(read, null);
    }
    try {
      return decode.apply(rpc.provider().result(answer).asText());
    } catch (UnreadableException e) {
      throw another(read, e);
    }
  }

  private KmsException another(ContractRead read, Throwable cause) {
    return new KmsException(
        Kind.NOT_FOUND,
        "there is no such contract at "
            + read.contract()
            + " on this chain, whose id is "
            + rpc.quantity(RpcCall.of("eth_chainId"))
            + "; check the address and the provider",
        cause);
  }
}
