package io.novakms.policy;

import static io.novakms.devnet.DevChain.FIRST_VERSION;
import static io.novakms.devnet.DevChain.OWNER;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.SIGN;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.novakms.caller.CallException;
import io.novakms.caller.NodeCaller;
import io.novakms.cli.TestShell;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.NodeOnAnvil;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.devnet.RpcClient;
import io.novakms.devnet.RpcFault;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.registry.InstanceStatus;
import io.novakms.testing.RawHttp;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.Function;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Bytes32;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.abi.datatypes.generated.Uint32;
import org.web3j.crypto.Hash;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Nonce limits, callers and proofs, with a real node, real registries and OpenZeppelin's ERC-20.
 */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class PolicyOnChainTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final long FIFTY_TOKENS = 50_000_000;
  private static final long INTERVAL_SECONDS = 1200;
  private static final Address PAYEE = new Address("0x" + "11".repeat(20));
  private static final Address OTHER = new Address("0x" + "22".repeat(20));
  private static final JsonNode TIME_LOCK =
      StrictJson.value("{\"policy\": 1, \"callers\": {\"min_version_age_seconds\": 604800}}");

  private static RpcClient rpc;
  private static DevChain chain;
  private static AppId appId;
  private static NodeOnAnvil node;
  private static NodeCaller app;

  @BeforeAll
  static void startWithAnAppThatWasEnrolledEightDaysAgo(Anvil anvil, @TempDir Path scratch)
      throws IOException, InterruptedException {
    rpc = new RpcClient(anvil.url());
    rpc.call("evm_setTime", Instant.now().minus(Duration.ofDays(8)).getEpochSecond());
    chain = DevChain.deploy(anvil.url());
    appId = chain.registerApp("agent", Optional.empty(), Optional.empty());
    rpc.call("evm_setTime", Instant.now().getEpochSecond());
    node = new NodeOnAnvil(chain, scratch);
    app = node.newInstance(appId, FIRST_VERSION);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void agentMovesTokensOnlyWithinItsBudget() throws IOException {
    Contract token = deployToken();
    JsonNode policy = budget(token.address());
    Wallet agent =
        Wallet.parse(call(app, PUBLIC_KEY, key("agent", policy)).get("address").asString());
    chain.fund(agent, DevChain.ONE_ETHER);
    token.send(OWNER, "transfer", new Address(agent.address()), new Uint256(10 * FIFTY_TOKENS));
    Uint256 fifty = new Uint256(FIFTY_TOKENS);
    ObjectNode next = transaction(token, 1, "transfer", PAYEE, fifty);

    mine(sign("agent", policy, transaction(token, 0, "transfer", PAYEE, fifty)));
    assertThat(balance(token)).isEqualTo(FIFTY_TOKENS);

    Uint256 more = new Uint256(FIFTY_TOKENS + 1);
    assertDenied(policy, transaction(token, 0, "transfer", PAYEE, more), "arguments[1]");
    assertDenied(policy, transaction(token, 0, "transfer", OTHER, fifty), "arguments[0]");
    assertDenied(policy, transaction(token, 0, "approve", PAYEE, fifty), "function");
    assertDenied(policy, permit(token, agent), "typed_data");
    assertDenied(policy, object().put("digest", "11".repeat(32)), "digest");
    assertDenied(policy, authorization(token), "authorization");
    assertDenied(policy, next, "nonce_limit");

    // The node signs a used nonce again, which spends nothing because the chain rejects it.
    JsonNode repeated =
        sign("agent", policy, transaction(token, 0, "transfer", PAYEE, new Uint256(1)));
    assertThatExceptionOfType(RpcFault.class).isThrownBy(() -> mine(repeated));

    rpc.call("evm_increaseTime", INTERVAL_SECONDS);
    chain.mine(1);
    mine(
        await()
            .atMost(DEADLINE)
            .ignoreException(CallException.class)
            .until(() -> sign("agent", policy, next), JsonNode::isObject));
    assertThat(balance(token)).isEqualTo(2 * FIFTY_TOKENS);
    assertDenied(policy, transaction(token, 2, "transfer", PAYEE, fifty), "nonce_limit");
  }

  @Test
  void newVersionIsRefusedATimeLockedKeyWhileTheOldVersionKeepsIt() {
    ObjectNode derive = object().put("path", "disk").set("policy", TIME_LOCK);
    ObjectNode sign = key("locked", TIME_LOCK).put("message", "m");
    JsonNode before = call(app, DERIVE, derive).get("key");

    NodeCaller upgraded = node.newInstance(appId, chain.enrollVersion(appId, "2.0.0"));

    Map.of(DERIVE, derive, SIGN, sign)
        .forEach(
            (route, request) ->
                assertThatExceptionOfType(CallException.class)
                    .isThrownBy(() -> call(upgraded, route, request))
                    .withMessageContaining("'min_version_age_seconds'"));
    assertThat(call(upgraded, DERIVE, object().put("path", "disk")).get("key"))
        .isNotEqualTo(before);
    assertThat(call(app, DERIVE, derive).get("key")).isEqualTo(before);
    assertThat(call(app, SIGN, sign).has("signature")).isTrue();
  }

  @Test
  void measurementComesFromTheCallersRecordInTheRegistry() {
    String measurement = "0x" + "3c".repeat(32);
    AppId measured = chain.registerApp("measured", Optional.empty(), Optional.empty());
    chain
        .appRegistry()
        .send(
            OWNER,
            "enrollVersion",
            new Uint256(measured.value()),
            new Utf8String("2"),
            new Bytes32(Hex.decode(measurement)));
    ObjectNode request = object().put("path", "disk");
    ObjectNode callers = request.putObject("policy").put("policy", 1).putObject("callers");
    callers.putArray("measurements").add(measurement);

    assertThat(call(node.newInstance(measured, BigInteger.TWO), DERIVE, request).has("key"))
        .isTrue();
    assertThatExceptionOfType(CallException.class)
        .isThrownBy(() -> call(node.newInstance(measured, FIRST_VERSION), DERIVE, request))
        .withMessageContaining("'measurements'");
  }

  @Test
  void exampleContractAcceptsCallsOnlyFromTheAppsKey() {
    JsonNode published = call(app, PUBLIC_KEY, key("reporter", TIME_LOCK).put("proof", true));
    JsonNode endorsement =
        StrictJson.object(new RawHttp(node.url()).send("GET", "/.well-known/cluster-key").body());
    Contract verifier = Contract.deploy(rpc, OWNER, "KeyProofVerifier", at(chain.kmsRegistry()));
    Bytes32 policyHash = new Bytes32(Hex.decode(published.get("policy_hash").asString()));
    Contract feed =
        Contract.deploy(
            rpc, OWNER, "ExamplePriceFeed", at(verifier), new Uint256(appId.value()), policyHash);
    Type<?>[] report = {
      new Uint256(42),
      bytes(published.get("public_key")),
      new Uint32(0),
      bytes(published.at("/proof/signature"))
    };
    verifier.send(
        OWNER,
        "endorse",
        new Address(endorsement.get("signer").asString()),
        new Uint32(endorsement.get("latest_generation").longValue()),
        new DynamicArray<>(DynamicBytes.class, bytes(endorsement.get("signature"))));
    chain.fund(Wallet.parse(published.get("address").asString()), DevChain.ONE_ETHER);

    mine(sign("reporter", TIME_LOCK, transaction(feed, 0, "report", report)));

    assertThat(feed.callRaw("price")).endsWith("002a");
    assertNotTheAppsKey(feed, OWNER, report);
    Contract ofAnotherApp =
        Contract.deploy(rpc, OWNER, "ExamplePriceFeed", at(verifier), new Uint256(99), policyHash);
    Wallet reporter = Wallet.parse(published.get("address").asString());
    chain.impersonate(reporter);
    assertNotTheAppsKey(ofAnotherApp, reporter, report);
  }

  @Test
  void commandVerifiesAProofOnlyWhileAMajorityEndorsesIt() {
    TestShell shell = new TestShell();
    node.clusterSettings().forEach(shell::with);
    String proof = call(app, PUBLIC_KEY, key("k", TIME_LOCK).put("proof", true)).toString();
    assertThat(shell.piping(proof).run("key", "verify", "-", "--app", appId).ok().out())
        .contains("1 of 1 members");

    // This member's URL leads to the first node, whose signature is not this member's.
    BigInteger second =
        chain.registerInstance(
            chain.kmsAppId(),
            FIRST_VERSION,
            NewInstance.verified(OWNER, node.url().toString(), app.node().publicKey().spki()));
    try {
      TestShell.Result unsigned = shell.piping(proof).run("key", "verify", "-", "--app", appId);
      assertThat(unsigned.status()).isEqualTo(3);
      assertThat(unsigned.err()).contains("1 of 2 members");

      chain.updateInstance(second, "not a URL", new byte[0]);
      TestShell.Result silent = shell.piping(proof).run("key", "verify", "-", "--app", appId);
      assertThat(silent.status()).isEqualTo(3);
      assertThat(silent.err()).contains("1 did not respond");
    } finally {
      chain.setInstanceStatus(second, InstanceStatus.STOPPED);
    }
  }

  private static JsonNode budget(Wallet token) {
    long now =
        Contract.number(rpc.call("eth_getBlockByNumber", "latest", false).get("timestamp"))
            .longValueExact();
    return StrictJson.value(
        """
        {"policy": 1, "allow": [{"transaction": {
          "chain_id": %d, "to": ["%s"], "max_value": 0, "max_fee": "10000000000000000",
          "function": "transfer(address,uint256)", "arguments": [{"one_of": ["%s"]}, {"max": %d}],
          "nonce_limit": {"base": 0, "since": %d, "every_seconds": %d}}}]}
        """
            .formatted(chain.chainId(), token, PAYEE, FIFTY_TOKENS, now, INTERVAL_SECONDS));
  }

  private static Contract deployToken() throws IOException {
    Path artifact =
        Path.of(
            System.getProperty("kms.npm", "target/npm"),
            "node_modules/@openzeppelin/contracts/build/contracts/ERC20PresetFixedSupply.json");
    String code =
        new ObjectMapper().readTree(artifact.toFile()).get("bytecode").asString()
            + FunctionEncoder.encodeConstructor(
                List.of(
                    new Utf8String("Dollar"),
                    new Utf8String("USD"),
                    new Uint256(100 * FIFTY_TOKENS),
                    new Address(OWNER.address())));
    JsonNode hash = rpc.call("eth_sendTransaction", Map.of("from", OWNER.address(), "data", code));
    return new Contract(rpc, Wallet.parse(receipt(hash).get("contractAddress").asString()));
  }

  private static ObjectNode transaction(
      Contract to, long nonce, String function, Type<?>... arguments) {
    ObjectNode request = object();
    request
        .putObject("transaction")
        .put("chainId", chain.chainId())
        .put("nonce", nonce)
        .put("gas", 500_000)
        .put("maxFeePerGas", 20_000_000_000L)
        .put("maxPriorityFeePerGas", 1)
        .put("to", to.address().address())
        .put("data", FunctionEncoder.encode(new Function(function, List.of(arguments), List.of())));
    return request;
  }

  private static ObjectNode permit(Contract token, Wallet owner) {
    return StrictJson.object(
        """
        {"typed_data": {"primaryType": "Permit",
          "types": {"Permit": [{"name": "owner", "type": "address"},
            {"name": "spender", "type": "address"}, {"name": "value", "type": "uint256"},
            {"name": "nonce", "type": "uint256"}, {"name": "deadline", "type": "uint256"}]},
          "domain": {"name": "Dollar", "version": "1", "chainId": %d, "verifyingContract": "%s"},
          "message": {"owner": "%s", "spender": "%s", "value": 1, "nonce": 0, "deadline": 0}}}
        """
            .formatted(chain.chainId(), token.address(), owner, PAYEE));
  }

  private static ObjectNode authorization(Contract delegate) {
    ObjectNode authorization = object().put("chainId", chain.chainId()).put("nonce", 1);
    return object()
        .set("authorization", authorization.put("address", delegate.address().address()));
  }

  private static void assertDenied(JsonNode policy, ObjectNode content, String field) {
    assertThatExceptionOfType(CallException.class)
        .isThrownBy(() -> sign("agent", policy, content))
        .withMessageContaining("'" + field + "'")
        .satisfies(denial -> assertThat(denial.code()).isEqualTo("policy_denied"));
  }

  private static void assertNotTheAppsKey(Contract feed, Wallet sender, Type<?>... report) {
    assertThatExceptionOfType(RpcFault.class)
        .isThrownBy(() -> feed.send(sender, "report", report))
        .satisfies(e -> assertThat(Hash.sha3String("NotTheAppsKey()")).startsWith(e.data()));
  }

  private static JsonNode sign(String name, JsonNode policy, ObjectNode content) {
    return call(app, SIGN, key(name, policy).setAll(content));
  }

  private static ObjectNode key(String name, JsonNode policy) {
    return object().put("key", name).set("policy", policy);
  }

  private static JsonNode call(NodeCaller caller, String route, ObjectNode body) {
    return caller.call("POST", route, Optional.of(body), DEADLINE);
  }

  private static void mine(JsonNode signed) {
    JsonNode hash = rpc.call("eth_sendRawTransaction", signed.get("raw_transaction").asString());
    assertThat(receipt(hash).get("status").asString()).isEqualTo("0x1");
  }

  private static JsonNode receipt(JsonNode hash) {
    return await()
        .atMost(DEADLINE)
        .until(() -> rpc.call("eth_getTransactionReceipt", hash), JsonNode::isObject);
  }

  private static long balance(Contract token) {
    return new BigInteger(token.callRaw("balanceOf", PAYEE).substring(2), 16).longValueExact();
  }

  private static Address at(Contract contract) {
    return new Address(contract.address().address());
  }

  private static DynamicBytes bytes(JsonNode hex) {
    return new DynamicBytes(Hex.decode(hex.asString()));
  }
}
