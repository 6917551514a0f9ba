package io.novakms.registry;

import static io.novakms.registry.Structs.wallet;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.Bundles;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.KmsRegistryContract;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Both contracts in memory, at whatever block is asked for: what a test put there, and a revert for
 * everything else. The KMS is app 1, and its version 1 is enrolled. Every wallet has one ether, and
 * transactions are accepted but never mined. A {@link ScriptedProvider} serves it.
 */
public final class MemoryRegistry implements Function<JsonNode, ObjectNode> {
  public static final AppId KMS = AppId.of(1);

  public final AppRegistryContract apps = new AppRegistryContract(wallet(901));
  public final KmsRegistryContract kms = new KmsRegistryContract(wallet(902));

  /** By call data, and by the block from which on they hold. */
  private final Map<String, NavigableMap<Long, ObjectNode>> answers = new ConcurrentHashMap<>();

  /** Fixed answers by JSON-RPC method, which take precedence over everything else. */
  public final Map<String, ObjectNode> methods = new ConcurrentHashMap<>();

  public volatile long chainId = 31_337;
  public volatile long head = 100;
  public volatile long blockMillis = 1_000;
  public volatile String fork = "0";

  /** Whether it runs code that is sent without a recipient. */
  public volatile boolean bundles = true;

  /** Whether it says that it makes a block for each transaction, and no others. */
  public volatile boolean minesOnDemand;

  public MemoryRegistry() {
    answer(kms.masterSecretHash(), Structs.word(BigInteger.ZERO));
    answer(apps.getApp(KMS), Structs.newerApp(1, 1, 0, wallet(900)));
    answer(apps.appCount(), Structs.word(BigInteger.ONE));
    version(1, VersionStatus.ENROLLED);
    list();
    methods.put("eth_estimateGas", ScriptedProvider.result("0xc350"));
    methods.put("eth_getTransactionCount", ScriptedProvider.result("0x7"));
    methods.put("eth_getBalance", ScriptedProvider.result("0xde0b6b3a7640000"));
    methods.put("eth_maxPriorityFeePerGas", ScriptedProvider.result("0x3b9aca00"));
    methods.put("eth_getTransactionReceipt", ScriptedProvider.nullResult());
    methods.put("eth_sendRawTransaction", ScriptedProvider.result("0x00"));
  }

  /** Lists {@code count} good instances, with the wallets 1 to {@code count}. */
  public MemoryRegistry withPeers(int count) {
    list(Structs.firstWallets(count).toArray(Wallet[]::new));
    IntStream.rangeClosed(1, count).forEach(i -> instance(Structs.instance(i, wallet(i))));
    return this;
  }

  public void list(Wallet... wallets) {
    answer(apps.getActiveInstances(KMS), Structs.wallets(List.of(wallets)));
  }

  public void instance(Structs.InstanceFields instance) {
    answer(apps.getInstanceByWallet(instance.wallet), instance.encoded());
    answer(apps.getInstance(instance.id), instance.encoded());
  }

  public void version(long version, VersionStatus status) {
    answer(
        apps.getVersion(KMS, BigInteger.valueOf(version)),
        Structs.version(version, status.ordinal()));
  }

  /** Becomes an older registry, in which each version has these instances. */
  public void becomeLegacy(long[]... idsOfVersions) {
    answers.remove(apps.getActiveInstances(KMS).data());
    answer(apps.getApp(KMS), Structs.olderApp(1, idsOfVersions.length, 0));
    for (int i = 0; i < idsOfVersions.length; i++) {
      answer(
          apps.getInstancesForVersion(KMS, BigInteger.valueOf(i + 1)),
          Structs.numbers(idsOfVersions[i]));
    }
  }

  public void answer(ContractRead read, String result) {
    answer(read, ScriptedProvider.result(result));
  }

  /** From {@code block} on; before it stays what was there. */
  public void since(long block, ContractRead read, String result) {
    answers
        .computeIfAbsent(read.data(), data -> new ConcurrentSkipListMap<>())
        .put(block, ScriptedProvider.result(result));
  }

  public void answer(ContractRead read, ObjectNode answer) {
    answers.put(read.data(), new ConcurrentSkipListMap<>(Map.of(0L, answer)));
  }

  public void revert(ContractRead read) {
    answers.remove(read.data());
  }

  @Override
  public ObjectNode apply(JsonNode call) {
    String method = call.path("method").asString();
    ObjectNode fixed = methods.get(method);
    if (fixed != null) {
      return fixed.deepCopy();
    }
    JsonNode params = call.path("params");
    return switch (method) {
      case "anvil_getAutomine", "hardhat_getAutomine" ->
          ScriptedProvider.JSON.createObjectNode().put("result", minesOnDemand);
      case "eth_chainId" -> ScriptedProvider.result("0x" + Long.toHexString(chainId));
      case "eth_blockNumber" -> ScriptedProvider.result("0x" + Long.toHexString(head));
      case "eth_getBlockByNumber" -> ScriptedProvider.result(block(number(params.path(0))));
      // A call with a sender simulates a transaction.
      case "eth_call" -> params.path(0).has("from") ? ScriptedProvider.result("0x") : read(params);
      default -> ScriptedProvider.error(-32601, "Method not found", "");
    };
  }

  private ObjectNode read(JsonNode params) {
    long block = number(params.path(1));
    if (block < 0 || block > head) {
      return ScriptedProvider.error(-32000, "header not found", "");
    }
    String data = params.path(0).path("data").asString();
    return bundles && Bundles.isOne(data)
        ? Bundles.answer(data, read -> answer(read, block))
        : answer(data, block);
  }

  private ObjectNode answer(String data, long block) {
    return Optional.ofNullable(answers.get(data))
        .map(known -> known.floorEntry(block))
        .map(found -> found.getValue().deepCopy())
        .orElseGet(() -> ScriptedProvider.error(3, "execution reverted", "0x"));
  }

  /** The height of a block by its tag, its height or its hash; below 0 where it is not known. */
  private long number(JsonNode block) {
    if (block.isObject()) {
      String hash = block.path("blockHash").asString();
      long number = Long.parseLong(hash.substring(hash.length() - 16), 16);
      return hash.equals(hash(number)) ? number : -1;
    }
    return block.asString().equals("latest")
        ? head
        : Long.parseLong(block.asString().substring(2), 16);
  }

  private String hash(long number) {
    return "0x" + fork.repeat(48) + String.format("%016x", number);
  }

  private JsonNode block(long number) {
    if (number > head) {
      return ScriptedProvider.JSON.nullNode();
    }
    return ScriptedProvider.JSON
        .createObjectNode()
        .put("number", "0x" + Long.toHexString(number))
        .put("hash", hash(number))
        .put("baseFeePerGas", "0x2540be400")
        .put("timestamp", "0x" + Long.toHexString(1_767_225_600L + number * blockMillis / 1_000));
  }
}
