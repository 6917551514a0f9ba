package io.novakms.conformance;

import io.novakms.caller.NodeAddress;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.devnet.Capsules;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.Envelope;
import io.novakms.tee.KeystoreTee;
import io.novakms.testing.TlsEnd;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Mischief;
import io.novakms.testing.TlsEnd.Told;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What scenes play with: the honest cluster, the machines in front of its nodes, and the client.
 * Each scene has an app of its own, and so finds no value.
 */
final class Stage implements AutoCloseable {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final HonestCluster cluster;
  private final Client client;
  private final Patience patience;
  private AppId app;
  private CapsuleIdentity identity;
  private Wallet appWallet;
  private TeePublicKey appKey;
  private CapsuleRuntime runtime;
  private boolean allowsEnvelopes;
  private ArrayNode knownNodes;
  private volatile boolean isWriting;

  /**
   * How long the client may take.
   *
   * @param usual its deadline where it can do what it is asked
   * @param brief its deadline where it can't, so that it has to give up
   * @param grace how much later its answer may come
   */
  record Patience(Duration usual, Duration brief, Duration grace) {}

  Stage(HonestCluster cluster, Client client, Patience patience) {
    this.cluster = cluster;
    this.client = client;
    this.patience = patience;
    this.app = cluster.newApp();
  }

  HonestCluster cluster() {
    return cluster;
  }

  Patience patience() {
    return patience;
  }

  /** The app of this scene. */
  AppId app() {
    return app;
  }

  Wallet appWallet() {
    return appWallet;
  }

  /** The teePubkey of its instance. */
  TeePublicKey appKey() {
    return appKey;
  }

  /** Has everything in front of the nodes be honest, and the client know all of them. */
  void begin() {
    cluster.renewEnds();
    cluster.offersChannels(true);
    allowsEnvelopes = false;
    cluster.connectPeers();
    identity = Capsules.newIdentity();
    register(identity.address(), identity.teePubkey());
    knowsNodes(0, 1, 2);
  }

  /** Begins again with an app that was created after the cluster's rotation. */
  void beginAsNewApp() {
    cluster.awaitRecordOfRotation();
    app = AppId.of(HonestCluster.OLD_APPS + app.value().longValueExact());
    begin();
  }

  /** Tells the client anew which nodes there are: these alone. */
  void knowsNodes(int... numbers) {
    cluster.contracts().clear();
    ArrayNode nodes = JSON.arrayNode();
    for (int number : numbers) {
      nodes.add(listed(number, cluster.end(number).url()));
    }
    connect(nodes);
  }

  /** Tells it that there is but one node, which is at {@code url}. */
  void knowsNodeAt(URI url) {
    cluster.contracts().clear();
    connect(JSON.arrayNode().add(listed(0, url)));
  }

  /** Puts a node with other keys in the place of node {@code number}; the registry has them. */
  void replace(int number) {
    cluster.contracts().leave(cluster.node(number).wallet());
    cluster.replace(number);
    listed(number, cluster.end(number).url());
  }

  private ObjectNode listed(int number, URI url) {
    HonestNode node = cluster.node(number);
    cluster.contracts().join(node.wallet(), node.publicKey(), url);
    return JSON.objectNode()
        .put("name", "node-" + (number + 1))
        .put("url", url.toString())
        .put("wallet", node.wallet().address())
        .put("teePubkey", node.publicKey().hex());
  }

  /**
   * Has the client call a Capsule runtime, which calls all nodes.
   *
   * @throws UnsupportedException if the adapter does not confirm the mode
   */
  void usesRuntime(boolean trustsAbsence) {
    ArrayNode listed = JSON.arrayNode();
    cluster.contracts().clear();
    List<NodeAddress> nodes = new ArrayList<>();
    for (int number : all()) {
      HonestNode node = cluster.node(number);
      nodes.add(new NodeAddress(cluster.end(number).url(), node.wallet(), node.publicKey()));
      listed.add(listed(number, cluster.end(number).url()));
    }
    runtime = new CapsuleRuntime(identity, nodes);
    ObjectNode mode = JSON.objectNode().put("mode", "capsule").put("trustsAbsence", trustsAbsence);
    Reply reply = connect(listed, mode.put("capsuleUrl", runtime.front().url().toString()));
    if (!reply.answer().path("mode").asString().equals("capsule")) {
      throw new UnsupportedException();
    }
  }

  /** Gives the adapter a new client. It and the later ones accept nodes without channels. */
  void allowsEnvelopes() {
    allowsEnvelopes = true;
    connect(knownNodes);
  }

  /**
   * Gives the adapter a new client that holds {@code grant}.
   *
   * @throws UnsupportedException if the adapter does not confirm the grant
   */
  void holds(ObjectNode grant) {
    Reply reply = connect(knownNodes, JSON.objectNode().set("grant", grant));
    if (!reply.answer().path("grant").asBoolean(false)) {
      throw new UnsupportedException();
    }
  }

  /** Returns a request of the client with its channel's key; empty if it is in no channel. */
  Optional<RequestInChannel> inChannel(int node, Asked request) {
    return RequestInChannel.of(request, cluster.node(node).channels(), appWallet, appKey);
  }

  /** Returns the front of the runtime that {@link #usesRuntime} started. */
  TlsEnd runtime() {
    return runtime.front();
  }

  /** Returns a request's body as if the client had sealed it with {@code change} applied. */
  byte[] resealed(int node, Asked request, Consumer<ObjectNode> change) {
    String envelope = new String(request.body(), StandardCharsets.UTF_8);
    return utf8(resealed(node, envelope, appKey, change));
  }

  /** Returns a response's body as if the node had sealed it with {@code change} applied. */
  String resealed(int node, Told response, Consumer<ObjectNode> change) {
    return resealed(node, response.body(), cluster.node(node).publicKey(), change);
  }

  /** Both directions share one key, so the node's keys open and seal either. */
  private String resealed(
      int node, String envelope, TeePublicKey sender, Consumer<ObjectNode> change) {
    KeystoreTee tee = new KeystoreTee(cluster.node(node).keys(), CryptoProviders.available());
    ObjectNode content =
        StrictJson.object(
            tee.decrypt(appKey, Envelope.parse(StrictJson.object(envelope)).sealed()));
    change.accept(content);
    return new Envelope(sender, tee.encrypt(appKey, content.toString()), Envelope.FIELD)
        .toJson()
        .toString();
  }

  @Override
  public void close() {
    if (runtime != null) {
      runtime.close();
    }
  }

  private void connect(ArrayNode nodes) {
    connect(nodes, JSON.objectNode());
  }

  private Reply connect(ArrayNode nodes, ObjectNode mode) {
    ObjectNode request = JSON.objectNode().put("do", "connect").setAll(mode);
    knownNodes = nodes;
    request.set("nodes", nodes);
    if (allowsEnvelopes) {
      request.put("post_quantum", "prefer");
    }
    request
        .putObject("app")
        .put("appId", app.value())
        .put("wallet", identity.address())
        .put("walletPrivateKey", identity.walletPrivateKey())
        .put("teePubkey", identity.teePubkey())
        .put("teePrivateKeyPkcs8", Capsules.privateKey(identity));
    request
        .put("rpcUrl", cluster.rpc().url().toString())
        .put("novaAppRegistry", cluster.contracts().address().address())
        .put("kmsAppId", 1);
    // The command may have to start first.
    Reply reply = new Reply("connect", client.ask(request, patience.usual().multipliedBy(3)));
    if (reply.done().answer().has("wallet")) {
      register(reply.text("wallet"), reply.text("teePubkey"));
    }
    return reply;
  }

  /** Registers the app's instance with these keys; a client may have keys of its own. */
  private void register(String wallet, String key) {
    try {
      appWallet = Wallet.parse(wallet);
      appKey = TeePublicKey.parse(key);
      cluster.register(app, appWallet, appKey);
    } catch (IllegalArgumentException | KmsException e) {
      throw new Complaint("connect gave a wallet or a teePubkey that is none: " + e.getMessage());
    }
  }

  /** Has a node of a liar's own cluster answer in the place of node {@code number}. */
  HonestNode impostor(int number) {
    return cluster.impostor(number, app, appWallet, appKey);
  }

  /** Makes the next answer about keys or values one of {@code lie}; after it the node is honest. */
  void liesOnce(int node, Mischief lie) {
    AtomicBoolean lied = new AtomicBoolean();
    cluster
        .end(node)
        .does(
            (behind, asked) ->
                isOfApp(asked) && !isBeforeWrite(asked) && lied.compareAndSet(false, true)
                    ? lie.answer(behind, asked)
                    : behind.ask(asked));
  }

  /** Makes every answer about keys or values one of {@code lie}. */
  void lies(int node, Mischief lie) {
    cluster
        .end(node)
        .does((behind, asked) -> isOfApp(asked) ? lie.answer(behind, asked) : behind.ask(asked));
  }

  /** A client may check with a read that a node serves it, before it sends a write. */
  private boolean isBeforeWrite(Asked asked) {
    return isWriting
        && !List.of("PUT", "DELETE").contains(asked.method())
        && !asked.target().startsWith("/kms/batch");
  }

  /** Returns whether the request is a call. The opening of a channel is not one. */
  static boolean isOfApp(Asked asked) {
    return asked.target().startsWith("/kms/") && !RequestInChannel.isOpening(asked);
  }

  /** Returns the value of a request's header; empty if it has none. */
  static String header(Asked asked, String name) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(asked.headers());
    return headers.getOrDefault(name, "");
  }

  /** Returns a refusal without a seal. */
  static Told plain(int status, String code) {
    return new Told(status, Map.of("Content-Type", "application/json"), words(code));
  }

  /** The plain words of a refusal, which anyone can write. */
  static String words(String code) {
    return JSON.objectNode().put("code", code).put("message", "words").toString();
  }

  /** The answer of a node whose gate is closed. */
  static Told closed() {
    return plain(503, "service_unavailable");
  }

  /** Asks for what the nodes can do. */
  Reply ask(String what, String... fields) {
    return ask(patience.usual(), what, fields);
  }

  /** Asks for what can't be had, so that the client has to give up in time. */
  Reply askInVain(String what, String... fields) {
    return ask(patience.brief(), what, fields);
  }

  /** Asks for what a client gets in time that waits no longer than it should for each node. */
  Reply askWithLittleTime(String what, String... fields) {
    return ask(patience.brief().multipliedBy(4), what, fields);
  }

  private Reply ask(Duration deadline, String what, String... fields) {
    ObjectNode request = JSON.objectNode().put("do", what);
    for (int i = 0; i < fields.length; i += 2) {
      switch (fields[i]) {
        case "value" ->
            request.put("value", Base64.getEncoder().encodeToString(utf8(fields[i + 1])));
        case "length" -> request.put("length", Integer.parseInt(fields[i + 1]));
        case "if_absent", "consistent" -> request.put(fields[i], true);
        default -> request.put(fields[i], fields[i + 1]);
      }
    }
    return ask(deadline, fields.length > 1 ? what + " '" + fields[1] + "'" : what, request);
  }

  /** Sends a request with fields that are not text. */
  Reply ask(ObjectNode request) {
    return ask(patience.usual(), request.path("do").asString(), request);
  }

  /** Sends such a request for something that cannot be had. */
  Reply askInVain(ObjectNode request) {
    return ask(patience.brief(), request.path("do").asString(), request);
  }

  private Reply ask(Duration deadline, String asked, ObjectNode request) {
    request.put("deadline_ms", deadline.toMillis());
    isWriting = List.of("put", "put_many", "delete").contains(request.path("do").asString());
    ObjectNode answer;
    try {
      answer = client.ask(request, deadline.plus(patience.grace()));
    } catch (Complaint e) {
      throw new Complaint(
          asked + ": " + e.getMessage() + "; deadline_ms was " + deadline.toMillis());
    }
    return new Reply(asked, answer);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Writes {@code value}, and requires that it worked. */
  void put(String key, String value) {
    ask("put", "key", key, "value", value).done();
  }

  /** Reads {@code key} where it has a value. */
  Reply get(String key) {
    return ask("get", "key", key);
  }

  /** Requires that the cluster holds {@code value} where the client said that it wrote it. */
  void isStored(Reply written, String key, String value) {
    String stored = cluster.stored(app, key).orElse("nothing");
    if (written.isDone() && !stored.equals(value)) {
      throw new Complaint(
          written.asked()
              + " gave an answer, as if '"
              + value
              + "' were written: "
              + stored
              + " is");
    }
  }

  /** The nodes' numbers. */
  static List<Integer> all() {
    return IntStream.range(0, HonestCluster.NODES).boxed().toList();
  }
}
