package io.novakms.tool;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.AppListing;
import io.novakms.registry.AppRecord;
import io.novakms.registry.Instance;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.MissingContract;
import io.novakms.registry.VersionListing;
import io.novakms.registry.VersionRecord;
import io.novakms.registry.Web3Chain;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the two contracts say to their owner now, at the newest block: everything that is there, be
 * it a member or not. Nodes read through {@link Web3Chain}.
 *
 * <p>Every method throws {@link ChainException} if the chain does not answer, and another {@link
 * KmsException} if the contract or the record does not exist.
 */
public final class OwnedContracts {
  /** An id that no registry has given to an app. */
  private static final AppId UNUSED_APP = AppId.of(Long.MAX_VALUE);

  /** One bundle, which holds all apps of most registries. */
  private static final int FIRST_APPS = 24;

  private static final int MAX_APPS = 100_000;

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

  /**
   * Returns the wallet to which {@code contract} is offered, or the zero address if there is no
   * offer. The result is empty if the contract has no handover in two steps.
   */
  public Optional<Wallet> pendingOwner(Wallet contract) {
    return askUnlessRefused(
        ContractRead.of(contract, "pendingOwner"), hex -> AbiReader.of(hex).wallet(0));
  }

  /** Returns whether apps follow a handover of the registry, and can be moved one by one. */
  public boolean canMoveApps() {
    ContractRead read = ContractRead.of(apps.address(), "handoverCount");
    return askUnlessRefused(read, hex -> AbiReader.of(hex).number(0)).isPresent();
  }

  /** Returns whether {@code address} is a contract, and not a wallet that has a key. */
  public boolean isContract(Wallet address) {
    RpcResponse answer = rpc.read(RpcCall.of("eth_getCode", address.address(), "latest"));
    String code = rpc.provider().result(answer).asString("");
    // A wallet that delegates to a contract keeps its key (EIP-7702).
    return !code.equals("0x") && !code.startsWith("0xef0100");
  }

  /** Returns how many signatures a Safe requires; empty if {@code contract} is not a Safe. */
  public Optional<BigInteger> safeThreshold(Wallet contract) {
    return askUnlessRefused(ContractRead.of(contract, "getThreshold"), Function.identity())
        .filter(hex -> hex.matches("0x\\p{XDigit}{64}"))
        .map(hex -> AbiReader.of(hex).number(0));
  }

  /** The master secret's hash; empty where none is set. */
  public Optional<SecretHash> masterSecretHash() {
    byte[] hash = ask(kms.masterSecretHash(), hex -> AbiReader.of(hex).word(0));
    return new BigInteger(hash).signum() == 0 ? Optional.empty() : Optional.of(SecretHash.of(hash));
  }

  /** Returns the newest version of {@code app} that is called {@code name}. */
  public Optional<BigInteger> versionNamed(AppId app, String name) {
    int index =
        askAll(ofVersions(List.of(app(app)), apps::getVersion), VersionRecord::nameOf)
            .lastIndexOf(name);
    return index < 0 ? Optional.empty() : Optional.of(BigInteger.valueOf(index + 1L));
  }

  /** Returns the apps that are called {@code name}, by their ids. */
  public Stream<AppEntry> appsNamed(String name) {
    return apps().stream().filter(app -> app.listing().metadata().equals(name));
  }

  /** Returns all apps. Both kinds of registry count their ids from one, without gaps. */
  public List<AppEntry> apps() {
    List<AppEntry> all = new ArrayList<>();
    for (int count = FIRST_APPS; all.size() <= MAX_APPS; count = BulkReads.PAGE) {
      List<ContractRead> page =
          IntStream.rangeClosed(all.size() + 1, all.size() + count)
              .mapToObj(id -> apps.getApp(AppId.of(id)))
              .toList();
      for (Optional<AppEntry> app : BulkReads.read(rpc, page, this::appIfAny)) {
        if (app.isEmpty()) {
          return all;
        }
        all.add(app.get());
      }
    }
    throw new KmsException(
        Kind.BAD_REQUEST, "The registry has over " + MAX_APPS + " apps. Name one with --app");
  }

  private Optional<AppEntry> appIfAny(ContractRead read, RpcResponse answer) {
    return unlessRefused(read, answer, AppRecord::idOf)
        .filter(id -> id.value().signum() != 0)
        .map(id -> decode(read, answer, AppEntry::translate));
  }

  /** Returns one app. */
  public AppEntry entry(AppId app) {
    return askApp(app, AppEntry::translate);
  }

  /** Returns the owner, contract and name of {@code app}. */
  public AppListing listing(AppId app) {
    return askApp(app, AppListing::translate);
  }

  /** Returns the app that {@code KMSRegistry} is bound to; empty if it is not bound yet. */
  public Optional<AppId> kmsApp() {
    BigInteger id = ask(kms.kmsAppId(), hex -> AbiReader.of(hex).number(0));
    return id.signum() == 0 ? Optional.empty() : Optional.of(new AppId(id));
  }

  /**
   * Returns whether the app registry is the Nova platform's. That one returns zeros for an unknown
   * app, whereas this project's reverts.
   */
  public boolean isPlatform() {
    return askUnlessRefused(apps.getApp(UNUSED_APP), AppRecord::idOf)
        .filter(id -> id.value().signum() == 0)
        .isPresent();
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
    return instances(List.of(app(app)));
  }

  /** Returns all instances that were ever registered with {@code some} apps, by app and version. */
  public List<Instance> instances(List<AppRecord> some) {
    List<List<BigInteger>> ids =
        askAll(
            ofVersions(some, apps::getInstancesForVersion),
            hex -> AbiReader.of(hex).array(0, Instance.MAX_PER_LIST, AbiReader::number));
    return records(ids.stream().flatMap(List::stream).map(apps::getInstance));
  }

  /**
   * Returns the ACTIVE instances of {@code app}, by version and id. Stopped instances are read only
   * from an older registry, which has no list of the active ones.
   */
  public List<Instance> activeInstances(AppRecord app) {
    Optional<List<Wallet>> listed =
        askUnlessRefused(
            apps.getActiveInstances(app.id()),
            hex -> AbiReader.of(hex).array(0, Instance.MAX_PER_LIST, AbiReader::wallet));
    List<Instance> candidates =
        listed
            .map(wallets -> records(wallets.stream().distinct().map(apps::getInstanceByWallet)))
            .orElseGet(() -> instances(List.of(app)));
    return candidates.stream()
        .filter(one -> one.status() == InstanceStatus.ACTIVE && one.appId().equals(app.id()))
        .sorted(Comparator.comparing(Instance::versionId).thenComparing(Instance::id))
        .toList();
  }

  private List<Instance> records(Stream<ContractRead> reads) {
    return askAll(reads.toList(), Instance::translate).stream().flatMap(Optional::stream).toList();
  }

  /** Returns the status and the number of versions of {@code app}. */
  public AppRecord app(AppId app) {
    return askApp(app, AppRecord::translate);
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
    return versions(List.of(app)).get(app.id());
  }

  /** Returns all versions of each of {@code some} apps, oldest first. */
  public Map<AppId, List<VersionListing>> versions(List<AppRecord> some) {
    List<VersionListing> all =
        askAll(ofVersions(some, apps::getVersion), VersionListing::translate);
    if (all.stream().anyMatch(version -> version.id().signum() == 0)) {
      throw new ChainException(
          rpc.provider().name() + " lacks a version that it has just listed. Try again", null);
    }
    Map<AppId, List<VersionListing>> byApp = new HashMap<>();
    int from = 0;
    for (AppRecord app : some) {
      int to = from + app.latestVersionId().intValueExact();
      byApp.put(app.id(), all.subList(from, to));
      from = to;
    }
    return byApp;
  }

  private static List<ContractRead> ofVersions(
      List<AppRecord> some, BiFunction<AppId, BigInteger, ContractRead> read) {
    return some.stream()
        .flatMap(app -> versionIds(app.latestVersionId()).map(id -> read.apply(app.id(), id)))
        .toList();
  }

  private static Stream<BigInteger> versionIds(BigInteger latest) {
    return Stream.iterate(
        BigInteger.ONE, id -> id.compareTo(latest) <= 0, id -> id.add(BigInteger.ONE));
  }

  private <T> T ask(ContractRead read, Function<String, T> decode) {
    return decode(read, rpc.read(read.at("latest")), decode);
  }

  private <T> List<T> askAll(List<ContractRead> reads, Function<String, T> decode) {
    return BulkReads.read(rpc, reads, (read, answer) -> decode(read, answer, decode));
  }

  private <T> Optional<T> askUnlessRefused(ContractRead read, Function<String, T> decode) {
    return unlessRefused(read, rpc.read(read.at("latest")), decode);
  }

  /** Returns nothing after any revert, because some providers leave out the reason. */
  private <T> Optional<T> unlessRefused(
      ContractRead read, RpcResponse answer, Function<String, T> decode) {
    return answer instanceof RpcResponse.Failure failure && failure.isRevert()
        ? Optional.empty()
        : Optional.of(decode(read, answer, decode));
  }

  private <T> T decode(ContractRead read, RpcResponse answer, Function<String, T> decode) {
    if (answer instanceof RpcResponse.Failure failure && failure.isRevert()) {
      throw RevertReason.isKnown(failure)
          ? new KmsException(Kind.NOT_FOUND, read.contract() + " says " + RevertReason.of(failure))
          : another(read, null);
    }
    try {
      return decode.apply(rpc.provider().result(answer).asString(""));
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
            + "; check the address and the provider. "
            + MissingContract.RESET_HINT,
        cause);
  }
}
