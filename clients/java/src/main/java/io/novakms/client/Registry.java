package io.novakms.client;

import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** The chain's list of who is what ({@code NovaAppRegistry}; protocol, section 2). */
final class Registry {
  /** Of InstanceStatus. */
  private static final BigInteger ACTIVE = BigInteger.ZERO;

  /** Of VersionStatus. */
  private static final BigInteger REVOKED = BigInteger.TWO;

  private static final int MAX_RETRIES = 5;
  private static final long FIRST_PAUSE_MILLIS = 250;
  private static final int MIN_KEY_CHARS = 6;
  private static final int MAX_ERROR_CHARS = 300;

  private final URI rpc;
  private final String contract;
  private final Http http;

  /** The clients with whose authorities the provider is tried. The one that worked is first. */
  private volatile List<Http> clients;

  Registry(URI rpc, String contract) {
    this(rpc, contract, Optional.empty());
  }

  /** Also trusts the authorities of {@code other}, which its owner releases. */
  Registry(URI rpc, String contract, Optional<Http> other) {
    this(rpc, contract, new Http(Http.client()));
    other.ifPresent(second -> clients = List.of(http, second));
  }

  private Registry(URI rpc, String contract, Http http) {
    Http.requireWebUrl(rpc, "the chain provider");
    this.rpc = rpc;
    this.contract = Wallets.normal(contract);
    this.http = http;
    this.clients = List.of(http);
  }

  /** Ends the connections to the provider. A later read opens new ones. */
  void release() {
    http.release();
  }

  /**
   * A cluster as the chain describes it.
   *
   * @param secretHash the hash of its master secret; zero if none is set
   * @param size the number of members, including those without a usable URL or key
   */
  record Membership(BigInteger chainId, BigInteger secretHash, int size, List<Node> reachable) {}

  /** The app whose instances are the members, and the address of the registry that lists them. */
  record MemberList(String appRegistry, BigInteger kmsAppId) {}

  /** A call of the contract, whose result is a struct or an array. */
  record Call(Function function, List<BigInteger> arguments) {
    Call(Function function, BigInteger... arguments) {
      this(function, List.of(arguments));
    }
  }

  /** The functions that a reading calls. */
  enum Function {
    ACTIVE_INSTANCES("getActiveInstances(uint256)"),
    INSTANCES_FOR_VERSION("getInstancesForVersion(uint256,uint256)"),
    INSTANCE_BY_WALLET("getInstanceByWallet(address)"),
    INSTANCE("getInstance(uint256)"),
    VERSION("getVersion(uint256,uint256)"),
    APP("getApp(uint256)");

    private final String signature;

    Function(String signature) {
      this.signature = signature;
    }
  }

  /** A source of results, which may keep them. Fails as {@link #read} does. */
  interface Source {
    ContractAnswer get(Call call);
  }

  /** The records of an app's members, each with the call that returned it. */
  record Reading(BigInteger appId, Map<Call, ContractAnswer> members) {
    List<Node> nodes() {
      return members.values().stream().flatMap(m -> node(m).stream()).distinct().toList();
    }

    /** Returns this reading without the members that later results contradict. */
    Reading after(RegistryResults results) {
      Optional<List<BigInteger>> listed =
          results.latest(new Call(Function.ACTIVE_INSTANCES, appId)).map(Registry::elements);
      Map<Call, ContractAnswer> kept = new LinkedHashMap<>();
      members.forEach(
          (call, member) -> {
            Call version = new Call(Function.VERSION, appId, member.number(2));
            if (listed.map(wallets -> wallets.contains(member.number(6))).orElse(true)
                && results.latest(call).map(member::isSameAs).orElse(true)
                && results.latest(version).filter(Registry::isRevoked).isEmpty()) {
              kept.put(call, member);
            }
          });
      return new Reading(appId, kept);
    }
  }

  /** Reads the cluster whose {@code KMSRegistry} this contract is. Fails as {@link #read} does. */
  Membership membership(MemberList list, Deadline deadline) {
    Registry apps = new Registry(rpc, list.appRegistry(), http);
    Reading reading = read(list.kmsAppId(), call -> apps.fetch(call, deadline));
    JsonNode chainId = result("eth_chainId", "eth_chainId", List.of(), deadline);
    return new Membership(
        new Fields("eth_chainId", chainId).unsigned(256),
        call("masterSecretHash()", deadline).number(0),
        reading.members().size(),
        reading.nodes());
  }

  /**
   * Reads the active and verified instances of an app, on versions that are not revoked.
   *
   * @throws NodeException where the provider does not answer in time
   * @throws IllegalArgumentException where its answer is an error, or not as the contract has it
   */
  static Reading read(BigInteger appId, Source source) {
    Map<BigInteger, Boolean> revoked = new HashMap<>();
    Map<BigInteger, Map.Entry<Call, ContractAnswer>> byWallet = new LinkedHashMap<>();
    for (Call call : instanceCalls(appId, source)) {
      ContractAnswer instance = source.get(call);
      // id, appId, versionId, operator, instanceUrl, teePubkey, wallet, zkVerified, status, ...
      boolean isMember =
          instance.number(0).signum() != 0
              && instance.number(1).equals(appId)
              && instance.number(7).signum() != 0
              && instance.number(8).equals(ACTIVE);
      if (isMember
          && !revoked.computeIfAbsent(
              instance.number(2),
              version -> isRevoked(source.get(new Call(Function.VERSION, appId, version))))) {
        byWallet.put(instance.number(6), Map.entry(call, instance));
      }
    }
    Map<Call, ContractAnswer> members = new LinkedHashMap<>();
    byWallet.values().forEach(member -> members.put(member.getKey(), member.getValue()));
    return new Reading(appId, members);
  }

  /** Returns a result with all the fields that a reading uses. Fails as {@link #read} does. */
  ContractAnswer fetch(Call call, Deadline deadline) {
    BigInteger[] arguments = call.arguments().toArray(BigInteger[]::new);
    ContractAnswer result = call(call.function().signature, deadline, arguments).at(0);
    switch (call.function()) {
      case ACTIVE_INSTANCES, INSTANCES_FOR_VERSION -> elements(result);
      case INSTANCE_BY_WALLET, INSTANCE -> {
        result.number(8);
        node(result);
      }
      default -> result.number(7);
    }
    return result;
  }

  private static String address(BigInteger word) {
    return String.format("0x%040x", word);
  }

  private static List<BigInteger> elements(ContractAnswer array) {
    return IntStream.rangeClosed(1, array.size(0)).mapToObj(array::number).toList();
  }

  private static List<Call> instanceCalls(BigInteger appId, Source source) {
    try {
      return elements(source.get(new Call(Function.ACTIVE_INSTANCES, appId))).stream()
          .map(wallet -> new Call(Function.INSTANCE_BY_WALLET, wallet))
          .toList();
    } catch (IllegalArgumentException e) {
      return instanceCallsByVersion(appId, source);
    }
  }

  /** Older registries don't have the list. */
  private static List<Call> instanceCallsByVersion(BigInteger appId, Source source) {
    List<Call> calls = new ArrayList<>();
    BigInteger latest = source.get(new Call(Function.APP, appId)).number(5);
    for (BigInteger version = BigInteger.ONE;
        version.compareTo(latest) <= 0;
        version = version.add(BigInteger.ONE)) {
      elements(source.get(new Call(Function.INSTANCES_FOR_VERSION, appId, version)))
          .forEach(id -> calls.add(new Call(Function.INSTANCE, id)));
    }
    return calls;
  }

  /** Empty where the registry has a URL or a key that nobody can use: the others count. */
  private static Optional<Node> node(ContractAnswer instance) {
    String url = new String(instance.bytesAt(4), StandardCharsets.UTF_8);
    String wallet = address(instance.number(6));
    try {
      return Optional.of(new Node(URI.create(url), wallet, Hex.encode(instance.bytesAt(5))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static boolean isRevoked(ContractAnswer version) {
    return version.number(7).equals(REVOKED);
  }

  private ContractAnswer call(String function, Deadline deadline, BigInteger... arguments) {
    byte[] hash = Wallets.keccak256(function.getBytes(StandardCharsets.US_ASCII));
    StringBuilder data = new StringBuilder("0x").append(Hex.encode(Arrays.copyOf(hash, 4)));
    for (BigInteger argument : arguments) {
      data.append(String.format("%064x", argument));
    }
    JsonNode call = Json.object().put("to", contract).put("data", data.toString());
    JsonNode result =
        result("eth_call", function, List.of(call, StringNode.valueOf("latest")), deadline);
    return new ContractAnswer(Hex.decode(result.stringValue(null)));
  }

  /** Messages name only the provider's host: its path and query often hold an API key. */
  private JsonNode result(
      String method, String what, List<JsonNode> parameters, Deadline deadline) {
    ObjectNode request = Json.object().put("jsonrpc", "2.0").put("id", 1).put("method", method);
    request.putArray("params").addAll(parameters);
    HttpRequest post =
        HttpRequest.newBuilder(rpc)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(Json.write(request)))
            .build();
    String provider = "the provider at " + rpc.getHost();
    HttpResponse<byte[]> response = sendWithinLimits(post, provider, deadline);
    ObjectNode answer = new Answer(response, "").error();
    if (!answer.path("result").isString()) {
      String error = answer.has("error") ? " and " + redacted(Json.write(answer.get("error"))) : "";
      throw new IllegalArgumentException(
          provider + " answers " + what + " with HTTP " + response.statusCode() + error);
    }
    return answer.get("result");
  }

  /** Returns the first response that is not a rate limit. */
  private HttpResponse<byte[]> sendWithinLimits(
      HttpRequest post, String provider, Deadline deadline) {
    String limited = provider + " says that its rate limit is exceeded";
    for (int retries = 0; ; retries++) {
      HttpResponse<byte[]> response;
      try {
        response = send(post, provider, deadline);
      } catch (NodeException e) {
        // A pause can leave the last attempt too little time, which says less than the limit.
        throw retries > 0 && e.isLate() ? NodeException.noAnswer(limited, e) : e;
      }
      Answer answer = new Answer(response, "");
      ProviderLimit limit = ProviderLimit.in(answer.status(), answer.error());
      if (limit == ProviderLimit.NONE) {
        return response;
      }
      if (limit == ProviderLimit.QUOTA) {
        String why =
            provider
                + " says that the account's quota of calls is used up; raise it, or change providers";
        throw NodeException.noAnswer(why, new Http.Misconfigured(why, null));
      }
      // Calls that were refused together must not return together.
      long longest = FIRST_PAUSE_MILLIS << retries;
      long millis = ThreadLocalRandom.current().nextLong(longest / 2, longest);
      millis = Math.max(millis, answer.retryAfter().toMillis());
      if (retries == MAX_RETRIES || millis >= deadline.left().toMillis()) {
        throw NodeException.noAnswer(limited, null);
      }
      try {
        Thread.sleep(millis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw NodeException.noAnswer("interrupted", e);
      }
    }
  }

  private HttpResponse<byte[]> send(HttpRequest post, String provider, Deadline deadline) {
    List<Http> order = clients;
    try {
      return order.get(0).send(post, provider, deadline.left());
    } catch (NodeException e) {
      if (order.size() == 1 || !NetworkErrors.isBadCertificate(e)) {
        throw e;
      }
      HttpResponse<byte[]> response = order.get(1).send(post, provider, deadline.left());
      clients = List.of(order.get(1), order.get(0));
      return response;
    }
  }

  /** Providers may quote the key that they reject. */
  private String redacted(String error) {
    String text = error;
    for (String part :
        (rpc.getRawUserInfo() + "/" + rpc.getRawPath() + "/" + rpc.getRawQuery()).split("[/&=:]")) {
      text = part.length() >= MIN_KEY_CHARS ? text.replace(part, "...") : text;
    }
    return text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS));
  }
}
