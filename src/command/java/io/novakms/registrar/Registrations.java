package io.novakms.registrar;

import static io.novakms.tool.Checks.require;

import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registrar.Account.Receipt;
import io.novakms.registry.AppStatus;
import io.novakms.registry.Instance;
import io.novakms.registry.InstanceStatus;
import io.novakms.tee.TeeIdentity;
import io.novakms.tool.AppEntry;
import io.novakms.tool.NodeClient;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;

/**
 * Who is in the registry, and how that changes. Each change says what the chain has then.
 *
 * @param namedApp the app to work on; empty for the KMS's own
 */
public record Registrations(Owner owner, Optional<AppId> namedApp) {
  private static final int MEASUREMENT_BYTES = 32;
  private static final int VERSION_TOPIC = 2;
  private static final String BY_ATTESTATION =
      "The platform registers each instance by its attestation, when it deploys it";

  /**
   * Enrolls a version of the app, or of a new app that is also called {@code name}. If forced, the
   * new app may get another app's name.
   */
  public void enroll(String name, Optional<byte[]> image, boolean isNewApp, boolean isForced) {
    byte[] measurement = image.orElseGet(() -> new byte[MEASUREMENT_BYTES]);
    requireOwner("The platform enrolls each version that it builds");
    Optional<AppId> existing = isNewApp ? unfinishedApp(name) : Optional.of(app());
    if (existing.isPresent()) {
      warnOfDuplicate(name, existing.get());
    } else if (!isForced) {
      requireUnusedName(name);
    }
    Optional<AppId> app = existing.or(() -> registerApp(name));
    if (app.isEmpty()) {
      return;
    }
    Change change =
        Change.call(
            "enroll version '" + name + "' of app " + app.get() + measured(measurement),
            registry(),
            OwnerCalls.enrollVersion(app.get(), name, measurement));
    // A new app was agreed to, and is of no use without a version.
    Optional<Receipt> receipt =
        existing.isEmpty() ? Optional.of(owner.send(change)) : owner.change(change);
    if (receipt.isPresent()) {
      BigInteger version = receipt.get().topic(registry(), VERSION_TOPIC);
      owner.line("enrolled", "app " + app.get() + ", version " + version);
      owner.result().put("app_id", app.get().value()).put("version_id", version);
    }
  }

  /** Also fails for an unknown app, which nothing else would notice without a key. */
  private void warnOfDuplicate(String name, AppId app) {
    contracts()
        .versionNamed(app, name)
        .map(id -> "version " + id + " of app " + app + " is already called '" + name + "'")
        .ifPresent(fact -> owner.warn(fact + "; this creates another one"));
  }

  private void requireUnusedName(String name) {
    Optional<AppId> namesake = contracts().appsNamed(name).map(AppEntry::id).findFirst();
    if (namesake.isPresent()) {
      throw new ToolException(
          ("App " + namesake.get() + " is already called '" + name + "', and a new app would")
              + " have none of its keys and values. To enroll a version of it, replace --new-app"
              + (" with --app " + namesake.get() + ". To create another app, choose another name,")
              + " or add --force. Nothing was sent");
    }
  }

  private static String measured(byte[] measurement) {
    return new BigInteger(measurement).signum() == 0
        ? ""
        : " with the measurement " + Hex.encodePrefixed(measurement);
  }

  /** Returns the app that an earlier run registered, if it still lacks its first version. */
  private Optional<AppId> unfinishedApp(String name) {
    Wallet wallet = contracts().owner(registry());
    return contracts()
        .appsNamed(name)
        .filter(app -> app.listing().owner().equals(wallet))
        .filter(app -> app.state().status() == AppStatus.ACTIVE)
        .filter(app -> app.state().latestVersionId().signum() == 0)
        .map(AppEntry::id)
        // An instance of the KMS's own app would be given the master secret.
        .filter(id -> !contracts().kmsApp().equals(Optional.of(id)))
        .findFirst();
  }

  /**
   * Returns the new app, or nothing if its transaction was only printed. The id is not predicted,
   * because another app may be waiting in a multisig's queue, and would then get this one's
   * version.
   */
  private Optional<AppId> registerApp(String name) {
    Wallet wallet = contracts().owner(registry());
    Change change =
        Change.call(
            "register the app '"
                + name
                + (owner.hasKey() ? "', and enroll its first version" : "'"),
            registry(),
            OwnerCalls.registerApp(wallet, Wallet.NOBODY, name));
    Optional<AppId> app = owner.change(change).map(done -> new AppId(done.topic(registry(), 1)));
    app.ifPresentOrElse(
        id -> owner.line("created", "app " + id),
        () ->
            owner.explain(
                "next",
                "the app gets its id from this transaction. Once it is mined, run this command"
                    + " again to enroll the first version"));
    return app;
  }

  /** Registers a running node, which proves its keys. */
  public void registerNode(URI node, Optional<URI> url, RegisterOptions options) {
    requireOwner(BY_ATTESTATION);
    TeeIdentity identity = proven(node);
    Optional<String> registered = Optional.of(registeredUrl(node, url));
    add(List.of(new NewInstance(identity.wallet(), identity.publicKey(), registered)), options);
  }

  /** Registers an instance whose keys the user has typed. */
  public void registerWallet(
      Optional<Wallet> typed,
      Optional<TeePublicKey> key,
      Optional<URI> url,
      RegisterOptions options) {
    requireOwner(BY_ATTESTATION);
    // Checked second, because no option would help on the platform's registry.
    Wallet wallet = typed.orElseThrow(() -> new ToolException("--wallet is needed, or --node"));
    require(
        key.isEmpty() || namedApp.isPresent() || options.isNode(),
        "Add --app ID if "
            + wallet
            + " is an app's instance, or --as-node if it is a node of the KMS, which may fetch"
            + " the master secret. Nothing was sent");
    TeePublicKey known = key.orElseGet(() -> formerKeyOf(wallet, options));
    add(List.of(new NewInstance(wallet, known, url.map(URI::toString))), options);
  }

  /** Registers {@code instances}, which must have different wallets, with one confirmation. */
  public void register(List<NewInstance> instances, RegisterOptions options) {
    requireOwner(BY_ATTESTATION);
    add(instances, options);
  }

  private void add(List<NewInstance> instances, RegisterOptions options) {
    if (new InstanceRegistration(owner, options, owner.cluster(), contracts())
        .run(app(), instances)) {
      instances.forEach(added -> contracts().instance(added.wallet()).ifPresent(this::show));
    }
  }

  /** A wallet that moves to another version of its app keeps its key, unless one is given. */
  private TeePublicKey formerKeyOf(Wallet wallet, RegisterOptions options) {
    require(options.version().isPresent(), "--tee-pubkey is needed, or --node");
    Optional<Instance> former =
        contracts().instance(wallet).filter(known -> known.appId().equals(app()));
    try {
      return TeePublicKey.parse(former.map(Instance::teePublicKey).orElse(""));
    } catch (IllegalArgumentException e) {
      throw new ToolException(
          "App " + app() + " has no key of " + wallet + ". Check --app, or add --tee-pubkey");
    }
  }

  /** Updates the record of {@code node}. If forced, it may get another member's URL. */
  public void update(URI node, Optional<URI> newUrl, boolean isForced) {
    requireOwner(BY_ATTESTATION);
    TeeIdentity identity = proven(node);
    Instance known = registered(identity.wallet());
    String url = registeredUrl(node, newUrl);
    new MemberUrls(owner, contracts(), isForced)
        .requireFree(known.appId(), Map.of(known.wallet(), url));
    change(
        identity.wallet(),
        "change instance " + known.id() + " from " + Terminal.shown(known.url()) + " to " + url,
        OwnerCalls.updateInstance(known.id(), url, identity.publicKey()));
  }

  /** Stops the instance of {@code wallet}, whatever its app is. */
  public void remove(Wallet wallet) {
    Instance known = registered(wallet);
    String where = known.url().isBlank() ? "" : " at " + Terminal.shown(known.url());
    String what = "end the membership of instance " + known.id() + where;
    boolean isNode = contracts().kmsApp().equals(Optional.of(known.appId()));
    int stopped = InstanceStatus.STOPPED.ordinal();
    if (contracts().isPlatform()) {
      String data = OwnerCalls.updateInstanceStatus(known.id(), stopped);
      owner.requireAcceptedByPlatform(
          Change.call(what, registry(), data),
          "stop this instance",
          contracts().listing(known.appId()).owner(),
          "If that is the platform's wallet, stop the instance in its portal");
      change(wallet, what, data);
    } else {
      owner.requireOwns(registry());
      change(wallet, what, OwnerCalls.setInstanceStatus(known.id(), stopped));
    }
    if (!isNode) {
      owner.explain(
          "next",
          "if this instance's keys leaked, its removal is not enough: a thief may still be an admin"
              + " of the app. Follow docs/guide/leaked-app-key.md");
    }
  }

  /** Sends {@code wei} to {@code receiver}, or to each active instance if that is empty. */
  public void fund(Optional<Wallet> receiver, BigInteger wei) {
    List<Wallet> wallets = receiver.map(List::of).orElseGet(this::members);
    List<Change> payments =
        wallets.stream()
            .map(to -> Change.pay("send " + Ether.of(wei) + " to " + to, to, wei))
            .toList();
    if (!owner.changeAll(payments)) {
      return;
    }
    for (Wallet to : wallets) {
      BigInteger balance = owner.balance(to);
      owner.line("has", to + " " + Ether.of(balance));
      owner.result().withObjectProperty("balances_wei").put(to.address(), balance.toString());
    }
  }

  private List<Wallet> members() {
    List<Wallet> members =
        contracts().activeInstances(contracts().app(app())).stream().map(Instance::wallet).toList();
    require(!members.isEmpty(), "app " + app() + " has no ACTIVE instance");
    return members;
  }

  private TeeIdentity proven(URI url) {
    NodeClient node = owner.node(url);
    return NodeIdentity.prove(node, this::isRegistered, text -> owner.explain("WARNING", text));
  }

  private boolean isRegistered(TeeIdentity identity) {
    Optional<Instance> known = active(identity.wallet());
    return known.isPresent() && NodeIdentity.hasKey(known.get(), identity.publicKey());
  }

  private void change(Wallet wallet, String what, String data) {
    if (owner.change(Change.call(what, registry(), data)).isPresent()) {
      contracts().instance(wallet).ifPresent(this::show);
    }
  }

  /** Shows the contracts and the app's instances. */
  public void list() {
    List<Instance> instances = contracts().instances(app());
    addNodes(instances);
    owner.result().putArray("instances");
    Wallet apps = registry();
    String registry = contracts().isPlatform() ? apps + ", of the Nova platform" : owned(apps);
    owner.line("contracts", "NovaAppRegistry " + registry);
    owner.line("", "KMSRegistry " + owned(owner.cluster().kmsRegistry()));
    Optional<String> hash = contracts().masterSecretHash().map(Object::toString);
    owner.line("secret", hash.orElse("none yet: the first node that opens sets its hash"));
    BigInteger version = contracts().app(app()).latestVersionId();
    owner.line(
        "app",
        app() + (version.signum() == 0 ? ", no version yet: enroll one" : ", version " + version));
    instances.forEach(this::show);
  }

  private String owned(Wallet contract) {
    return contract + ", of " + contracts().owner(contract);
  }

  private void show(Instance instance) {
    owner.result().withArray("instances").add(Descriptions.json(instance));
    owner.line("instance", Descriptions.of(instance));
  }

  /** Adds the members as a client wants them. */
  private void addNodes(List<Instance> instances) {
    ArrayNode nodes = owner.result().putArray("nodes");
    for (Instance instance : instances) {
      if (instance.status() == InstanceStatus.ACTIVE && instance.zkVerified()) {
        nodes
            .addObject()
            .put("name", "node-" + instance.id())
            .put("url", instance.url())
            .put("wallet", instance.wallet().address())
            .put("teePubkey", instance.teePublicKey());
      }
    }
  }

  private OwnedContracts contracts() {
    return owner.contracts();
  }

  private Wallet registry() {
    return owner.cluster().appRegistry();
  }

  /**
   * Refuses a change that the registry would not accept from this user.
   *
   * @param instead how the same change is made on the platform's registry
   */
  private void requireOwner(String instead) {
    require(
        !contracts().isPlatform(),
        registry()
            + " is the Nova platform's registry, which does not accept this command. "
            + instead
            + ". Nothing was sent");
    owner.requireOwns(registry());
  }

  private Instance registered(Wallet wallet) {
    return active(wallet)
        .orElseThrow(
            () -> new ToolException(wallet + " has no ACTIVE instance; list shows all instances"));
  }

  private Optional<Instance> active(Wallet wallet) {
    return contracts().instance(wallet).filter(known -> known.status() == InstanceStatus.ACTIVE);
  }

  private AppId app() {
    return namedApp.orElseGet(owner.cluster()::app);
  }

  private static String registeredUrl(URI node, Optional<URI> url) {
    return url.orElse(node).toString().replaceFirst("/+$", "");
  }
}
