package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.Unavailable;
import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** What a client does while it, or the cluster, can't read the chain. */
class ChainOutageTest {
  private static final byte[] ONE = {1};
  private static final ToSign HELLO = ToSign.message("hello");

  private final InstanceKeys keys = TestKeys.random();
  private final InstanceKeys clusterKey = TestKeys.random();
  private final List<FakeNode> nodes = Stream.generate(this::certified).limit(3).toList();
  private final Nodes listed = Nodes.listed(nodes.stream().map(FakeNode::node).toList());
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final FakeChain chain;

  ChainOutageTest() throws IOException {
    chain = new FakeChain();
  }

  @AfterEach
  void close() {
    over.complete(null);
    nodes.forEach(FakeNode::close);
    chain.close();
  }

  @Test
  void silentProviderLeavesMostOfTheFirstCallForTheFallback() {
    AtomicInteger reads = new AtomicInteger();
    chain.tamper =
        response -> {
          reads.incrementAndGet();
          over.join();
          return response;
        };
    NovaKms kms = client(withFallback(nodes));
    Deadline usual = Deadline.in(NovaKms.DEADLINE);

    assertThat(kms.derive("p", "", 1)).isEqualTo(ONE);
    assertThat(kms.derive("p", "", 1)).isEqualTo(ONE);
    assertThat(usual.hasPassed()).isFalse();
    assertThat(reads).hasValueLessThan(2);
  }

  @Test
  void fallbackNodeThatCopiesACertificateGetsNoRequest() {
    chain.close();
    nodes.get(0).certificates = nodes.get(1).certificates;

    assertThatThrownBy(() -> client(withFallback(nodes.subList(0, 1))).derive("p", "", 1))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("not_certified");
    assertThat(nodes.get(0).requests).isEmpty();
  }

  @Test
  void interruptedSearchDoesNotPostponeTheNextCallersSearch() {
    FakeNode registered = nodes.get(0);
    chain.instance(1, registered.keys, registered.node().url().toString(), true, 0);
    Http http = new Http(HttpClient.newHttpClient());
    Nodes shared = new FallbackNodes(withFallback(nodes.subList(1, 2)), http, FewRounds::new);
    chain.tamper = response -> "{}";
    shared.now(Deadline.in(Duration.ofMinutes(2)));
    shared.noneAnswers();

    Background.call(
            () -> {
              Thread caller = Thread.currentThread();
              chain.tamper =
                  response -> {
                    caller.interrupt();
                    return "{}";
                  };
              return shared.now(Deadline.in(Duration.ofMinutes(2)));
            })
        .join();
    chain.tamper = response -> response;

    assertThat(shared.now(Deadline.in(Duration.ofMinutes(2)))).containsExactly(registered.node());
  }

  @Test
  void fallbackIsNotUsedIfTheRegistryListsNoNode() {
    assertThatThrownBy(() -> client(withFallback(nodes)).derive("p", "", 1))
        .hasMessageContaining("lists no node");
  }

  @Test
  void registrysListWinsOnceItWasReadable() {
    FakeNode registered = nodes.get(0);
    chain.instance(1, registered.keys, registered.node().url().toString(), true, 0);
    chain.tamper = response -> "{}";
    NovaKms kms = client(withFallback(nodes.subList(1, 2)));
    kms.derive("p", "", 1);
    assertThat(registered.requests).isEmpty();

    chain.tamper = response -> response;
    nodes.get(1).errorStatus = 503;
    assertThat(kms.derive("p", "", 1)).isEqualTo(ONE);

    chain.close();
    registered.errorStatus = 503;
    nodes.get(1).errorStatus = 0;
    assertThatThrownBy(() -> kms.derive("p", "", 1)).isInstanceOf(Unavailable.class);
  }

  @Test
  void clientWithAFallbackLooksAgainWhenAllNodesRefuse() {
    chain.tamper = response -> "{}";
    NovaKms kms = client(withFallback(nodes.subList(0, 1)));
    kms.derive("p", "", 1);
    chain.tamper = response -> response;

    for (int i = 1; i < nodes.size(); i++) {
      nodes.get(i - 1).errorStatus = 403;
      chain.instance(1, nodes.get(i).keys, nodes.get(i).node().url().toString(), true, 0);

      assertThat(kms.derive("p", "", 1)).isEqualTo(ONE);
    }
  }

  @Test
  void successEndsTheBackOffOfAClientWithAFallback() {
    FakeNode node = nodes.get(0);
    chain.instance(1, node.keys, node.node().url().toString(), true, 0);
    NovaKms kms = client(withFallback(nodes));

    for (int round = 0; round < 2; round++) {
      node.errorStatus = 0;
      kms.derive("p", "", 1);
      node.errorStatus = 403;
      chain.calls.set(0);

      assertThatThrownBy(() -> kms.derive("p", "", 1)).isInstanceOf(NovaKmsException.Refused.class);
      assertThat(chain.calls).hasPositiveValue();
    }
  }

  @Test
  void errorNamesTheProviderAndTheFallbackIfBothAreDown() {
    chain.close();
    nodes.get(0).close();

    assertThatThrownBy(() -> client(withFallback(nodes.subList(0, 1))).derive("p"))
        .isInstanceOf(Unavailable.class)
        .hasMessageContainingAll("the provider at", nodes.get(0).node().toString());
  }

  @Test
  void paymentFailsAsSoonAsAMajorityLacksTheChain() {
    nodes.forEach(node -> refuse(node, "reason", "chain_unreachable"));

    assertThatThrownBy(() -> client(listed).sign("k", HELLO, BudgetsTest.POLICY))
        .isInstanceOf(Unavailable.class)
        .hasMessageStartingWith("the cluster can't read the chain");
    assertThat(attempts()).isEqualTo(2);
  }

  @Test
  void paymentFailsAfterOneRoundIfTheOtherNodesAreDown() {
    refuse(nodes.get(0), "reason", "chain_unreachable");
    nodes.get(1).close();
    nodes.get(2).close();

    assertThatThrownBy(() -> client(listed).sign("k", HELLO, BudgetsTest.POLICY))
        .hasMessageStartingWith("the cluster can't read the chain");
    assertThat(attempts()).isOne();
  }

  @Test
  void plainReadAsksEveryNodeOnce() {
    nodes.forEach(node -> refuse(node, "reason", "chain_unreachable"));

    assertThatThrownBy(() -> client(listed).get("k")).isInstanceOf(Unavailable.class);
    assertThat(attempts()).isEqualTo(3);
  }

  @Test
  void unsealedReasonDoesNotEndACall() {
    nodes.forEach(node -> refuse(node, "reason", "chain_unreachable"));
    nodes.forEach(node -> node.sealsErrors = false);

    assertThatThrownBy(() -> client(listed).derive("p")).isInstanceOf(Unavailable.class);
    assertThat(attempts()).isGreaterThan(3);
  }

  @Test
  void nodesWithAStaleBlockSendThePaymentToAnother() {
    nodes.subList(0, 2).forEach(node -> refuse(node, "reason", "stale_block"));
    nodes.get(2).answer =
        body ->
            Json.object()
                .put("key", "k")
                .put("signature", "0x12")
                .put("policy_hash", BudgetsTest.POLICY.hash());

    // Each new client begins with a node of its own choice.
    for (int i = 0; i < 5; i++) {
      assertThat(client(listed).sign("k", HELLO, BudgetsTest.POLICY).signature()).isEqualTo("0x12");
    }
  }

  @Test
  void onlyOnePaymentOfABatchIsRepeated() {
    FakeNode node = nodes.get(0);
    List<Operation<Signature>> payments =
        Stream.generate(() -> Operation.sign("k", Algorithm.SECP256K1, HELLO, BudgetsTest.POLICY))
            .limit(5)
            .toList();
    node.answer =
        body -> {
          refuse(node, "reason", "chain_unreachable");
          ObjectNode batch = Json.object();
          payments.forEach(
              payment ->
                  batch
                      .withArray("results")
                      .addObject()
                      .put("status", 503)
                      .put("code", "service_unavailable")
                      .put("reason", "chain_unreachable"));
          return batch;
        };

    Results results = client(Nodes.listed(node.node())).batch(payments);

    assertThat(payments)
        .allSatisfy(
            payment ->
                assertThatThrownBy(() -> results.get(payment))
                    .hasMessageStartingWith("the cluster can't read the chain"));
    assertThat(attempts()).isEqualTo(2);
  }

  private FakeNode certified() {
    FakeNode node = new FakeNode(keys.teePubkey());
    String wallet = node.keys.wallet();
    String key = node.keys.teePubkey();
    node.status =
        "{\"node\": {\"tee_wallet\": \"%s\", \"tee_pubkey\": \"%s\"}}".formatted(wallet, key);
    String certificate = clusterKey.sign("NovaKMS:NodeKey:" + wallet + ":" + TeeKeys.sha256(key));
    node.certificates = "{\"certificates\": [\"%s\"]}".formatted(certificate);
    node.answer = body -> Json.object().put("path", "p").put("key", "AQ==");
    return node;
  }

  private Nodes withFallback(List<FakeNode> fallback) {
    return new RegisteredNodes(
            new Registry(chain.url(), FakeChain.CONTRACT), BigInteger.ONE, FewRounds::new)
        .withFallback(fallback.stream().map(node -> node.node().url()).toList())
        .pinnedTo(clusterKey.wallet());
  }

  private NovaKms client(Nodes known) {
    Http http = new Http(HttpClient.newHttpClient());
    return new ClusterKms(
        new Cluster(known, keys, http, FewRounds::new, () -> 0), Duration.ofMinutes(2));
  }

  private int attempts() {
    return nodes.stream().mapToInt(node -> node.bodies.size()).sum();
  }

  private static void refuse(FakeNode node, String member, String text) {
    node.errorStatus = 503;
    node.errorCode = "service_unavailable";
    node.moreOfErrors = error -> error.put(member, text);
  }
}
