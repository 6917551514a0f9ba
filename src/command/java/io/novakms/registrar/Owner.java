package io.novakms.registrar;

import static io.novakms.tool.Checks.require;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.WalletKey;
import io.novakms.model.ChainIds;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.registrar.Account.Receipt;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.registry.tx.RevertReason;
import io.novakms.safety.PublishedKeys;
import io.novakms.tool.ChainProbe;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Machine;
import io.novakms.tool.NodeClient;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.ProcessOutput;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import io.novakms.wiring.World;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Who changes the contracts: with a key file, by whose account everything is sent, or without one,
 * by printing what another wallet or a multisig has to send. Nothing is sent before it was shown
 * and agreed to.
 */
public final class Owner implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final Terminal terminal;
  private final ClusterSettings cluster;
  private final Optional<Path> authorities;
  private final Optional<Path> safeBatch;
  private final PatientRpc rpc;
  private final ObjectNode result = JsonNodeFactory.instance.objectNode();
  private final Optional<WalletKey> key;
  private final Optional<Account> account;
  private final List<Change> printed = new ArrayList<>();

  /**
   * Opens the cluster's chain, and the key file if there is one.
   *
   * @param authorities a PEM file of certificate authorities to trust besides Java's
   * @param keyFile the owner's key file; without one, transactions are only printed
   * @param safeBatch a new file for the printed transactions, which a Safe imports
   * @throws ToolException if the key file can't be read
   */
  public Owner(
      Terminal terminal,
      ClusterSettings cluster,
      Optional<Path> authorities,
      Optional<Path> keyFile,
      Optional<Path> safeBatch) {
    this.terminal = terminal;
    this.cluster = cluster;
    this.authorities = authorities;
    this.safeBatch = safeBatch;
    safeBatch.ifPresent(file -> checkBatchFile(file, keyFile.isPresent()));
    World world = Machine.world(authorities);
    this.rpc =
        new PatientRpc(Machine.provider(world, Machine.firstWorking(world, cluster.providers())));
    CryptoProviders crypto = CryptoProviders.available();
    this.key = keyFile.map(file -> new OwnerKeyFile(file, crypto).read(terminal.password()));
    this.account = key.map(known -> new Account(rpc, known));
  }

  private static void checkBatchFile(Path file, boolean hasKey) {
    require(
        !hasKey,
        "--safe-batch leaves the signing to a Safe, so it can't be combined with the owner's key."
            + " Nothing was sent");
    ToolFiles.requireFileName(file);
    require(!Files.exists(file), file + " already exists and was not changed. Name a new file");
  }

  /** Writes the printed transactions to the file that {@code --safe-batch} names, if any. */
  public void saveBatch() {
    safeBatch.ifPresent(this::saveBatch);
  }

  private void saveBatch(Path file) {
    if (printed.isEmpty()) {
      explain("note", "there is nothing to send, so " + file + " was not written");
      return;
    }
    BigInteger chain = chainId();
    ToolFiles.createForOwner(
        file, SafeBatch.of(chain, printed, Instant.now()).toPrettyString() + "\n");
    result.put("safe_batch", file.toString());
    explain("wrote", file + ". Import it in the Transaction Builder of the Safe on chain " + chain);
  }

  ClusterSettings cluster() {
    return cluster;
  }

  /** Returns the cluster's contracts. */
  OwnedContracts contracts() {
    return contracts(cluster.appRegistry(), cluster.kmsRegistry());
  }

  /** The contracts at these addresses. */
  OwnedContracts contracts(Wallet appRegistry, Wallet kmsRegistry) {
    return new OwnedContracts(rpc, appRegistry, kmsRegistry);
  }

  /** Refuses a chain that can't run the contracts. */
  void requireShanghai() {
    if (new ChainProbe(rpc).predatesShanghai()) {
      throw new ToolException(
          "Chain "
              + chainId()
              + " has not activated the Shanghai upgrade, whose PUSH0 instruction the contracts"
              + " use. Activate it, or use another chain: see"
              + " docs/guide/chain.md#what-the-chain-must-do. Nothing was sent");
    }
  }

  BigInteger chainId() {
    return rpc.quantity(RpcCall.of("eth_chainId"));
  }

  /** Returns the command's result for programs, to which its steps add their fields. */
  public ObjectNode result() {
    return result;
  }

  /**
   * Tries {@code change} first, because the platform's registry decides who may make it. Without a
   * key file, the app's owner is taken to be the sender.
   *
   * @param action completes "does not let the sender ..."
   * @param advice what to do instead
   * @throws ToolException if the registry would refuse it
   */
  void requireAcceptedByPlatform(Change change, String action, Wallet appOwner, String advice) {
    Wallet sender = signer().orElse(appOwner);
    String contract = change.to().orElseThrow().address();
    Map<String, String> call =
        Map.of("from", sender.address(), "to", contract, "data", change.data());
    RpcResponse answer = rpc.read(RpcCall.of("eth_call", call, "latest"));
    if (answer instanceof RpcResponse.Failure failure && failure.isRevert()) {
      throw new ToolException(
          "The platform's registry does not let %s %s (%s). The app's owner is %s. %s"
              .formatted(sender, action, RevertReason.of(failure), appOwner, advice));
    }
    // Throws if the provider gave no result.
    rpc.provider().result(answer);
  }

  /** Returns a client of the node at {@code url}. */
  NodeClient node(URI url) {
    return new NodeClient(url, authorities);
  }

  /** Returns the key in the key file, if one is named. */
  Optional<WalletKey> key() {
    return key;
  }

  /** Returns the wallet of the key file, if one is named. */
  Optional<Wallet> signer() {
    return key.map(WalletKey::wallet);
  }

  /** Whether there is a key file; without one nothing is sent. */
  boolean hasKey() {
    return account.isPresent();
  }

  /**
   * The account of the key file.
   *
   * @throws ToolException where none is named
   */
  Account account() {
    return account.orElseThrow(
        () -> new ToolException("--key is needed: the file with the key of the owner's account"));
  }

  /** What {@code wallet} has, in wei. */
  BigInteger balance(Wallet wallet) {
    return rpc.quantity(RpcCall.of("eth_getBalance", wallet.address(), "latest"));
  }

  /** Returns the next nonce of {@code wallet} at {@code block}, a tag or a number in hex. */
  BigInteger nonce(Wallet wallet, String block) {
    return rpc.quantity(RpcCall.of("eth_getTransactionCount", wallet.address(), block));
  }

  /** Runs {@code steps} of a command that continues if it is repeated. A failure says so. */
  static void resumably(Runnable steps) {
    try {
      steps.run();
    } catch (KmsException e) {
      String message = e.getMessage() + ". Run the same command again to continue";
      throw new KmsException(e.kind(), message, e);
    }
  }

  /**
   * Returns the owner of {@code contract}, and refuses early what that contract would refuse.
   *
   * @throws ToolException if the key file is another wallet's
   */
  Wallet requireOwns(Wallet contract) {
    Wallet owner = contracts().owner(contract);
    Wallet sender = signer().orElse(owner);
    require(
        sender.equals(owner),
        "%s belongs to %s, but the key file is for %s: nothing was sent"
            .formatted(contract, owner, sender));
    return owner;
  }

  /**
   * Shows {@code changes}, and asks whether to send them.
   *
   * @throws ToolException where that is not agreed to
   */
  void agree(List<String> changes) {
    line("chain", chainId());
    line("account", account().wallet() + ", which has " + Ether.of(account().balance()));
    for (String change : changes) {
      line("will", change);
    }
    require(terminal.agreement().getAsBoolean(), "not confirmed: nothing was sent");
  }

  /** Sends one change that was agreed to, and waits until it is on the chain. */
  Receipt send(Change change) {
    return send(change, hash -> {});
  }

  /** As {@link #send(Change)}, and gives the hash to {@code beforeSending} first. */
  Receipt send(Change change, Consumer<String> beforeSending) {
    Consumer<String> announce =
        beforeSending.andThen(hash -> terminal.err().println("Waiting for " + hash + " ..."));
    Receipt receipt = account().send(change.to(), change.data(), change.wei(), PATIENCE, announce);
    line("sent", receipt.hash());
    result.withArray("transactions").add(receipt.hash());
    return receipt;
  }

  /** Returns the receipt of a transaction of an earlier run, if it succeeded. */
  Optional<Receipt> earlier(String hash) {
    return account().earlier(hash, PATIENCE);
  }

  /**
   * Shows {@code change}, asks, sends it, and waits until it is on the chain. Without a key file it
   * prints the transaction instead, for another wallet to sign.
   *
   * @return empty where it was only printed
   */
  Optional<Receipt> change(Change change) {
    if (account.isPresent()) {
      agree(List.of(change.what()));
      return Optional.of(send(change));
    }
    ObjectNode unsigned =
        JsonNodeFactory.instance
            .objectNode()
            .put("chainId", chainId())
            .put("to", change.to().map(Wallet::address).orElse(null))
            .put("value", "0x" + change.wei().toString(16))
            .put("data", change.data());
    String notice = "The owner's key was not given, so nothing is sent. This would ";
    terminal.err().println(notice + change.what());
    ProcessOutput.printProduct(terminal.out(), unsigned.toString());
    result.withArray("unsigned").add(unsigned);
    printed.add(change);
    return Optional.empty();
  }

  /**
   * As {@link #change}, for any number of changes, with one confirmation.
   *
   * @return false if they were only printed
   */
  boolean changeAll(List<Change> changes) {
    if (changes.isEmpty()) {
      return true;
    }
    if (!hasKey()) {
      changes.forEach(this::change);
      return false;
    }
    agree(changes.stream().map(Change::what).toList());
    changes.forEach(this::send);
    return true;
  }

  /** Refuses an owner whose private key is published, except on a development chain. */
  void requireUnpublishedKey(Wallet wallet) {
    if (PublishedKeys.contains(wallet) && !ChainIds.isDevelopment(chainId())) {
      throw new ToolException(
          ("The private key of " + wallet + " is published, and chain " + chainId())
              + " is not a development chain (id 31337 or 1337), so anyone could act as the owner."
              + " Create a key with 'nova-kms registry new-key owner.json', fund it, and use it instead. Nothing was sent");
    }
  }

  /** Shows one fact. */
  void line(String name, Object value) {
    terminal.out().printf("%-10s %s%n", name, value);
  }

  /** As {@link #line}, but on standard error if standard output is for printed transactions. */
  void explain(String name, Object value) {
    (hasKey() ? terminal.out() : terminal.err()).printf("%-10s %s%n", name, value);
  }

  /** Warns on standard error, which keeps a printed transaction alone on standard output. */
  void warn(String text) {
    terminal.err().println("WARNING: " + Terminal.shown(text));
  }

  @Override
  public void close() {
    rpc.provider().close();
  }
}
