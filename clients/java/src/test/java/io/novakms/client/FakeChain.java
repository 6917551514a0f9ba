package io.novakms.client;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Bool;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.DynamicStruct;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Bytes32;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.crypto.Hash;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A provider for chain 8453. web3j encodes its results, with the structs of the two contracts. */
final class FakeChain implements AutoCloseable {
  static final String CONTRACT = "0x8f67cb636ac9a06b8e053c5aa61885daffe57570";
  static final String REDIRECTED = "0x" + "bb".repeat(20);
  static final String API_KEY = "secret-api-key";

  /** Changes each response. */
  volatile UnaryOperator<String> tamper = UnaryOperator.identity();

  final AtomicInteger calls = new AtomicInteger();

  /** The client's port of each connection. */
  final Set<Integer> ports = ConcurrentHashMap.newKeySet();

  volatile long chainId = 8453;

  /** Rows of {@code provider-replies.json} that answer the next requests. */
  final Queue<JsonNode> replies = new ConcurrentLinkedQueue<>();

  private volatile int status = 200;

  /** The registry at {@link #REDIRECTED}; null if there is none. */
  private volatile FakeChain redirected;

  private final Map<String, String> results = new ConcurrentHashMap<>();
  private final Map<Long, Address> wallets = new ConcurrentSkipListMap<>();
  private final LocalServer server;

  FakeChain() throws IOException {
    answer(new Address(CONTRACT), "novaAppRegistry()");
    answer(new Uint256(1), "kmsAppId()");
    answer(
        new DynamicArray<>(Address.class, List.of()),
        "getActiveInstances(uint256)",
        BigInteger.ONE);
    version(0);
    server =
        LocalServer.http()
            .route(
                "/",
                exchange -> {
                  String body = respond(exchange);
                  LocalServer.send(exchange, status, body);
                });
  }

  URI url() {
    return URI.create(server.url() + "/v2/" + API_KEY);
  }

  /** Registers or changes an instance of version 1 of app 1. Status 0 is ACTIVE. */
  void instance(long id, InstanceKeys keys, String url, boolean isVerified, int status) {
    instance(id, keys.wallet(), keys.teePubkey(), url, isVerified, status);
  }

  void instance(
      long id, String address, String teePubkey, String url, boolean isVerified, int status) {
    Address wallet = new Address(address);
    Type<?> instance =
        new DynamicStruct(
            new Uint256(id),
            new Uint256(1),
            new Uint256(1),
            new Address(CONTRACT),
            new Utf8String(url),
            new DynamicBytes(Hex.decode(teePubkey)),
            wallet,
            new Bool(isVerified),
            new Uint256(status),
            new Uint256(1));
    wallets.put(id, wallet);
    answer(instance, "getInstanceByWallet(address)", wallet.toUint().getValue());
    answer(instance, "getInstance(uint256)", BigInteger.valueOf(id));
    answer(
        new DynamicArray<>(Address.class, List.copyOf(wallets.values())),
        "getActiveInstances(uint256)",
        BigInteger.ONE);
  }

  /** Sets the status of version 1; 2 is REVOKED. */
  void version(int status) {
    Type<?> text = new Utf8String("text");
    Type<?> one = new Uint256(1);
    answer(
        new DynamicStruct(one, text, one, text, text, text, text, new Uint256(status), one, one),
        "getVersion(uint256,uint256)",
        BigInteger.ONE,
        BigInteger.ONE);
  }

  void masterSecretHash(byte[] hash) {
    answer(new Bytes32(hash), "masterSecretHash()");
  }

  /**
   * Does what the owner of KMSRegistry can do: name a registry with the records of {@code other}.
   */
  void redirectTo(FakeChain other) {
    redirected = other;
    answer(new Address(REDIRECTED), "novaAppRegistry()");
  }

  /** Removes {@code getActiveInstances}, which older registries lack. */
  void becomeOlder() {
    results.remove(callData("getActiveInstances(uint256)", BigInteger.ONE));
    Type<?> one = new Uint256(1);
    answer(
        new DynamicStruct(one, one, one, one, new Utf8String("uri"), one, one, one),
        "getApp(uint256)",
        BigInteger.ONE);
    answer(
        new DynamicArray<>(
            Uint256.class,
            LongStream.rangeClosed(1, wallets.size()).mapToObj(Uint256::new).toList()),
        "getInstancesForVersion(uint256,uint256)",
        BigInteger.ONE,
        BigInteger.ONE);
  }

  private void answer(Type<?> result, String function, BigInteger... arguments) {
    results.put(
        callData(function, arguments), "0x" + FunctionEncoder.encodeConstructor(List.of(result)));
  }

  private static String callData(String function, BigInteger... arguments) {
    return Hash.sha3String(function).substring(0, 10)
        + List.of(arguments).stream().map("%064x"::formatted).collect(Collectors.joining());
  }

  private String respond(HttpExchange exchange) throws IOException {
    JsonNode call =
        Json.object(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    calls.incrementAndGet();
    ports.add(exchange.getRemoteAddress().getPort());
    JsonNode reply = replies.poll();
    status = reply == null ? 200 : reply.get("status").asInt();
    if (reply != null) {
      return switch (reply.get("form").asString()) {
        case "text" -> reply.get("text").asString();
        case "bare" -> reply.get("error").toString();
        default -> Json.object().set("error", reply.get("error")).toString();
      };
    }
    FakeChain contract = call.at("/params/0/to").asString().equals(REDIRECTED) ? redirected : this;
    String result =
        call.path("method").asString().equals("eth_chainId")
            ? "0x" + Long.toHexString(chainId)
            : contract.results.get(call.at("/params/0/data").asString());
    ObjectNode response = Json.object();
    if (result == null) {
      response.putObject("error").put("code", 3).put("message", "execution reverted");
    } else {
      response.put("result", result);
    }
    return tamper.apply(response.toString());
  }

  @Override
  public void close() {
    server.close();
  }
}
