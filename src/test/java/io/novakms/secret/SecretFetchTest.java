package io.novakms.secret;

import static io.novakms.testing.Members.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerTransport;
import io.novakms.registry.Member;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** How a secret is looked for among peers that fail, lie, or say nothing. */
class SecretFetchTest {
  private static final SecretHash WANTED = TestSecrets.secret(1).hash();

  private final Map<Wallet, CompletableFuture<JsonNode>> silent = new ConcurrentHashMap<>();
  private final Queue<Wallet> asked = new ConcurrentLinkedQueue<>();
  private final Set<String> keysSeen = ConcurrentHashMap.newKeySet();

  @FunctionalInterface
  private interface Behaviour {
    CompletableFuture<JsonNode> answer(int number, ObjectNode request);
  }

  @Test
  void honestPeerIsFoundBehindEveryKindOfLiar() {
    SecretFetch fetch =
        fetch(
            (number, request) ->
                switch (number) {
                  case 2 -> answer(sealed(request, 2));
                  case 3 -> answer(JsonNodeFactory.instance.objectNode());
                  case 4 -> answer(sealedForSomeoneElse());
                  case 5 -> CompletableFuture.failedFuture(new IllegalStateException("refused"));
                  case 6 -> answer(JsonNodeFactory.instance.objectNode().put("sealed", "x"));
                  case 7 -> answer(shortSecret(request));
                  default -> answer(sealed(request, 1));
                },
            Duration.ofSeconds(20));

    SecretFetch.Outcome outcome = fetch.fetch(WANTED, peers(2, 9));

    assertThat(outcome.fetched().orElseThrow().secret()).isEqualTo(TestSecrets.secret(1));
    assertThat(outcome.fetched().orElseThrow().from().wallet())
        .isIn(Members.wallet(8), Members.wallet(9));
  }

  @Test
  void peerThatSaysNothingDelaysNoOtherAndIsCancelled() {
    SecretFetch fetch =
        fetch(
            (number, request) -> number == 9 ? answer(sealed(request, 1)) : silence(number),
            Duration.ofMinutes(5));

    SecretFetch.Outcome outcome = fetch.fetch(WANTED, peers(2, 9));

    assertThat(outcome.fetched()).isPresent();
    assertThat(silent.values()).hasSize(7).allMatch(CompletableFuture::isCancelled);
  }

  @Test
  void everyPeerIsTriedWhereNoneIsRight() {
    SecretFetch fetch =
        fetch((number, request) -> answer(sealed(request, 2)), Duration.ofMinutes(5));

    SecretFetch.Outcome outcome = fetch.fetch(WANTED, peers(2, 41));

    assertThat(outcome.fetched()).isEmpty();
    assertThat(asked)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.rangeClosed(2, 41).mapToObj(Members::wallet).toList());
    assertThat(outcome.detail()).contains("of 40 peers", "40 gave a wrong secret");
  }

  @Test
  void answerSealedForAnotherKeyCountsAsAnsweredAndEndsNoSearch() {
    SecretFetch fetch =
        fetch((number, request) -> answer(sealedForSomeoneElse()), Duration.ofMinutes(5));

    SecretFetch.Outcome outcome = fetch.fetch(WANTED, peers(2, 21));

    assertThat(outcome.fetched()).isEmpty();
    assertThat(outcome.unanswered()).isZero();
    assertThat(outcome.detail())
        .contains("20 answered without the secret", "not a sealed secret")
        .doesNotContain("reached");
  }

  @Test
  void peersThatWereNotReachedAreToldFromThoseWithoutTheSecret() {
    SecretFetch fetch =
        fetch(
            (number, request) ->
                switch (number) {
                  case 2 -> CompletableFuture.failedFuture(PeerException.refused(503, "closed"));
                  case 3 -> silence(number);
                  default ->
                      CompletableFuture.failedFuture(
                          new PeerException(Fault.UNREACHABLE, "the proxy can't connect to it"));
                },
            Duration.ofSeconds(1));

    SecretFetch.Outcome outcome = fetch.fetch(WANTED, peers(2, 5));

    assertThat(outcome.unanswered()).isEqualTo(3);
    assertThat(outcome.detail())
        .startsWith("of 4 peers, 1 answered without the secret (peer " + Members.wallet(2))
        .contains("2 could not be reached (peer ", ": the proxy can't connect to it)")
        .endsWith("1 gave no answer in time");
  }

  @Test
  void everyRequestHasAKeyOfItsOwn() {
    fetch((number, request) -> answer(sealed(request, 2)), Duration.ofMinutes(5))
        .fetch(WANTED, peers(2, 11));

    assertThat(keysSeen).hasSize(10);
  }

  @Test
  void searchThatItsBudgetEndsGoesOnWithThePeersThatWereNotReached() {
    Behaviour behaviour =
        (number, request) ->
            number <= 3
                ? CompletableFuture.failedFuture(new IllegalStateException())
                : number <= 11 ? silence(number) : answer(sealed(request, 1));
    SecretFetch fetch = fetch(behaviour, Duration.ofSeconds(2));
    PeerSet peers = peers(2, 13);

    int searches = 0;
    Optional<SecretFetch.Found> found = Optional.empty();
    while (found.isEmpty() && searches < 2) {
      found = fetch.fetch(WANTED, peers).fetched();
      searches++;
    }

    assertThat(found).isPresent();
  }

  @Test
  void noPeersIsSaidInWords() {
    SecretFetch.Outcome outcome =
        fetch((number, request) -> silence(number), Duration.ofSeconds(1))
            .fetch(WANTED, peers(2, 1));

    assertThat(outcome.fetched()).isEmpty();
    assertThat(outcome.detail()).contains("no peer");
  }

  @Test
  void detailNeverCarriesASecretOrAPeersWords() {
    SecretFetch.Outcome outcome =
        fetch(
                (number, request) ->
                    CompletableFuture.failedFuture(new IllegalStateException("<script>")),
                Duration.ofSeconds(1))
            .fetch(WANTED, peers(2, 3));

    assertThat(outcome.detail()).doesNotContain("<script>");
  }

  @Test
  void interruptedSearchEndsAndSaysSo() {
    SecretFetch fetch = fetch((number, request) -> silence(number), Duration.ofMinutes(5));
    Thread.currentThread().interrupt();

    SecretFetch.Outcome outcome = fetch.fetch(WANTED, peers(2, 4));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(outcome.fetched()).isEmpty();
    assertThat(silent.values()).hasSize(3).allMatch(CompletableFuture::isCancelled);
  }

  @Test
  void requestForACandidateIsCancelledAtItsTimeout() {
    SecretFetch fetch = fetch((number, request) -> silence(number), Duration.ZERO);
    Peer giver = Members.peer(Members.wallet(2), KEY, "https://p2.example");

    assertThatThrownBy(() -> fetch.fetchCandidate(giver, WANTED)).isInstanceOf(PeerException.class);
    assertThat(silent.get(giver.wallet())).isCancelled();
  }

  private SecretFetch fetch(Behaviour behaviour, Duration budget) {
    return TestSecrets.fetch(ask(behaviour), System::nanoTime, budget);
  }

  private PeerTransport ask(Behaviour behaviour) {
    return ScriptedPeers.answering(
        (peer, request, mac, time) -> {
          assertThat(request.path("type").stringValue(null)).isEqualTo("master_secret_request");
          asked.add(peer.wallet());
          keysSeen.add(request.path("ecdh_pubkey").stringValue(null));
          int number = Integer.parseInt(peer.wallet().address().substring(34), 16);
          return behaviour.answer(number, request);
        });
  }

  private CompletableFuture<JsonNode> silence(int number) {
    return silent.computeIfAbsent(Members.wallet(number), w -> new CompletableFuture<>());
  }

  private static CompletableFuture<JsonNode> answer(JsonNode inner) {
    return CompletableFuture.completedFuture(inner);
  }

  private static JsonNode sealed(ObjectNode request, int fill) {
    return TestSecrets.sealedAnswer(request, TestSecrets.secret(fill));
  }

  private static JsonNode sealedForSomeoneElse() {
    return sealed(JsonNodeFactory.instance.objectNode().put("ecdh_pubkey", KEY.hex()), 1);
  }

  private static JsonNode shortSecret(ObjectNode request) {
    ObjectNode answer = (ObjectNode) sealed(request, 1);
    ObjectNode sealed = (ObjectNode) answer.path("sealed");
    sealed.put("encrypted_data", sealed.path("encrypted_data").stringValue(null).substring(2));
    return answer;
  }

  private static PeerSet peers(int from, int to) {
    return ListedPeers.of(
        Members.snapshot(
            1,
            Optional.of(WANTED),
            IntStream.rangeClosed(from, to)
                .mapToObj(i -> Members.member(Members.wallet(i), KEY, "https://p" + i + ".example"))
                .toArray(Member[]::new)));
  }
}
