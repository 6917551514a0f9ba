package io.novakms.auth;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.crypto.Parallel;
import io.novakms.crypto.WalletKey;
import io.novakms.model.KmsException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProofOfPossessionTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_767_225_600);
  private static final WalletKey ALICE = TestNode.key(1);
  private static final WalletKey MALLORY = TestNode.key(2);
  private static final String NOT_PROVEN = "the signature or its nonce is not valid";

  private final TestNode node = new TestNode(TestNode.key(3).wallet(), NOW);

  @Test
  void walletNeedNotBeSent() {
    Credentials credentials = withWallet(ofAlice(node.nonce()), null);

    assertThat(verify(credentials).wallet()).isEqualTo(ALICE.wallet());
  }

  @Test
  void walletMayBeSentInAnyForm() {
    String bare = ALICE.wallet().toString().substring(2).toUpperCase(Locale.ROOT);
    Credentials credentials = withWallet(ofAlice(node.nonce()), bare);

    assertThat(verify(credentials)).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0x", "0x00", "alice", "0x2c2b275ead562aa93bf85cb657aff4e376fef26d"})
  void walletOfAnotherCallerIsRefusedAndUsesNothingUp(String wallet) {
    Credentials good = ofAlice(node.nonce());

    assertRefused(withWallet(good, wallet)).hasMessageStartingWith(NOT_PROVEN);
    assertThat(verify(good)).isNotNull();
  }

  @Test
  void replayIsRefused() {
    Credentials credentials = ofAlice(node.nonce());
    verify(credentials);

    assertRefused(credentials).hasMessageStartingWith(NOT_PROVEN);
  }

  @Test
  void nonceServesOneCallerOnly() {
    String nonce = node.nonce();
    verify(ofAlice(nonce));

    assertRefused(node.sign(CallerKind.APP, MALLORY, nonce)).hasMessageStartingWith(NOT_PROVEN);
  }

  @Test
  void ofManyRequestsWithOneNonceAtOnceOnePasses() throws Exception {
    for (int round = 0; round < 20; round++) {
      Credentials credentials = ofAlice(node.nonce());
      assertThat(Parallel.once(() -> passes(credentials))).containsOnlyOnce(true);
    }
  }

  @Test
  void nonceThatThisNodeDidNotIssueIsRefused() {
    TestNode other = new TestNode(node.wallet, NOW);

    assertRefused(ofAlice(other.nonce())).hasMessageStartingWith(NOT_PROVEN);
  }

  @Test
  void nonceIsRefusedOnceItHasExpired() {
    Credentials credentials = ofAlice(node.nonce());
    node.ticker.advance(TestNode.TIMEOUT.plusNanos(1));

    assertRefused(credentials).hasMessageStartingWith(NOT_PROVEN);
  }

  @Test
  void signatureForAnotherRecipientIsRefusedAndUsesNothingUp() {
    TestNode recipient = new TestNode(TestNode.key(4).wallet(), NOW);
    String nonce = node.nonce();

    assertRefused(recipient.sign(CallerKind.APP, ALICE, nonce)).hasMessageStartingWith(NOT_PROVEN);
    assertThat(verify(ofAlice(nonce))).isNotNull();
  }

  @Test
  void headersSwappedBetweenRequestsAreRefused() {
    Credentials one = ofAlice(node.nonce());
    node.setTime(NOW.plusSeconds(1));
    Credentials other = node.sign(CallerKind.APP, MALLORY, node.nonce());

    assertRefused(new Credentials(one.signature(), other.nonce(), one.timestamp(), one.wallet()));
    assertRefused(new Credentials(one.signature(), one.nonce(), other.timestamp(), one.wallet()));
    assertRefused(new Credentials(one.signature(), one.nonce(), one.timestamp(), other.wallet()));
    assertRefused(new Credentials(other.signature(), one.nonce(), one.timestamp(), one.wallet()));
    assertThat(verify(one)).isNotNull();
    assertThat(verify(other)).isNotNull();
  }

  @Test
  void signatureOverSwappedHeadersSpeaksForNoKnownWallet() {
    Credentials one = ofAlice(node.nonce());
    Credentials swapped =
        new Credentials(one.signature(), node.nonce(), one.timestamp(), Optional.empty());

    // Without a wallet to compare with, it has some signer: but not the one whose signature it was.
    assertThat(verify(swapped).wallet()).isNotEqualTo(ALICE.wallet());
    assertThat(verify(one).wallet()).isEqualTo(ALICE.wallet());
  }

  @Test
  void nextNonceOfAnotherCallerIsRefusedAndStaysValid() {
    Proof alice = verify(ofAlice(node.nonce()));
    String next = node.nonces.issueNext(alice);

    assertRefused(node.sign(CallerKind.APP, MALLORY, next)).hasMessageStartingWith(NOT_PROVEN);
    assertRefused(withWallet(node.sign(CallerKind.APP, MALLORY, next), null));
    assertThatExceptionOfType(KmsException.class)
        .isThrownBy(() -> node.verify(CallerKind.PEER, node.sign(CallerKind.PEER, ALICE, next)));
    assertThat(verify(ofAlice(next))).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(longs = {-120, -1, 0, 1, 120})
  void timeWithinTheTimeoutIsAccepted(long offset) {
    String timestamp = Long.toString(NOW.getEpochSecond() + offset);

    assertThat(verify(node.sign(CallerKind.APP, ALICE, node.nonce(), timestamp))).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(longs = {-100_000_000, -3600, -121, 121, 3600, 100_000_000, 998_000_000_000L})
  void staleAndFutureTimesAreRefusedAndUseNothingUp(long offset) {
    String nonce = node.nonce();
    String timestamp = Long.toString(NOW.getEpochSecond() + offset);

    assertRefused(node.sign(CallerKind.APP, ALICE, nonce, timestamp))
        .hasMessageContaining(
            "x-app-timestamp is %d seconds %s this node's clock, which says 1767225600",
            Math.abs(offset), offset > 0 ? "ahead of" : "behind")
        .hasMessageContaining("at most 120 are allowed");
    assertThat(verify(ofAlice(nonce))).isNotNull();
  }

  @Test
  void fractionOfASecondBeyondTheTimeoutIsRefused() {
    Credentials credentials = ofAlice(node.nonce());
    node.setTime(NOW.plus(TestNode.TIMEOUT).plus(Duration.ofMillis(1)));

    assertRefused(credentials);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "0",
        "-1",
        "-1767225600",
        "+1767225600",
        "01767225600",
        "1767225600.0",
        "1767225600 ",
        " 1767225600",
        "1e9",
        "1.7672256e9",
        "0x69554e80",
        "1767225600000",
        "9223372036854775807",
        "9223372036854775808",
        "-9223372036854775808",
        "NaN",
        "now",
        "1_767_225_600",
        "\u0661\u0667\u0666\u0667\u0662\u0662\u0665\u0666\u0660\u0660",
        "999999999999999999999999999999999999999999999999"
      })
  void timeThatIsNoDecimalNumberIsRefused(String timestamp) {
    assertRefused(node.sign(CallerKind.APP, ALICE, node.nonce(), timestamp));
  }

  /** {@link NonceTest} has more texts that are no nonce. */
  @Test
  void nonceOfAnotherLengthIsRefused() {
    assertRefused(ofAlice("AAECAwQFBgcICQoLDA0ODxAR"))
        .hasMessage("x-app-nonce must be a nonce from GET /nonce, unchanged");
  }

  @Test
  void sameNonceInAnotherSpellingIsRefused() {
    String nonce = node.nonce("/////////////////////w==");
    String unpadded = nonce.substring(0, 22);
    String urlSafe = nonce.replace('/', '_');
    String otherTail = nonce.replace("w==", "x==");

    for (String spelling : Set.of(unpadded, urlSafe, otherTail)) {
      assertRefused(ofAlice(spelling));
    }
    assertThat(verify(ofAlice(nonce))).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0x", "0xzz", "0x00", "signature"})
  void malformedSignatureIsRefusedAndUsesNothingUp(String signature) {
    Credentials good = ofAlice(node.nonce());

    assertRefused(new Credentials(signature, good.nonce(), good.timestamp(), good.wallet()))
        .hasMessageContaining("x-app-signature must be 65 bytes");
    assertThat(verify(good)).isNotNull();
  }

  @Test
  void signatureWithoutASignerIsRefusedLikeAnyOther() {
    // r = 5 is not the x of any point on the curve.
    String noPoint = "0x" + String.format("%064x", 5) + String.format("%064x", 1) + "1b";
    Credentials good = ofAlice(node.nonce());

    assertRefused(new Credentials(noPoint, good.nonce(), good.timestamp(), Optional.empty()))
        .hasMessageStartingWith(NOT_PROVEN);
    assertThat(verify(good)).isNotNull();
  }

  @Test
  void answersDoNotTellWhetherANonceExists() {
    Credentials used = ofAlice(node.nonce());
    Proof alice = verify(used);
    String unknown = new TestNode(node.wallet, NOW).nonce();
    String unused = node.nonce();
    String next = node.nonces.issueNext(alice);

    Stream<Credentials> refused =
        Stream.of(
            used,
            node.sign(CallerKind.APP, MALLORY, unknown),
            node.sign(CallerKind.APP, MALLORY, next),
            withWallet(node.sign(CallerKind.APP, MALLORY, unused), ALICE.wallet().toString()));

    assertThat(refused.map(this::refusal).map(e -> e.kind() + e.code() + e.getMessage()).distinct())
        .hasSize(1);
  }

  @Test
  void refusalTellsApartForWhatItWas() {
    Credentials good = ofAlice(node.nonce());

    assertThat(refusal(ofAlice("no nonce")).flaw()).isEqualTo(Refusal.PROOF_MALFORMED);
    assertThat(refusal(node.sign(CallerKind.APP, ALICE, node.nonce(), "1000000000")).flaw())
        .isEqualTo(Refusal.PROOF_WRONG_TIME);
    assertThat(refusal(withWallet(good, "no wallet")).flaw()).isEqualTo(Refusal.PROOF_INVALID);
  }

  private Credentials ofAlice(String nonce) {
    return node.sign(CallerKind.APP, ALICE, nonce);
  }

  private Proof verify(Credentials credentials) {
    return node.verify(CallerKind.APP, credentials);
  }

  private boolean passes(Credentials credentials) {
    try {
      return verify(credentials) != null;
    } catch (KmsException e) {
      return false;
    }
  }

  private UnprovenException refusal(Credentials credentials) {
    return catchThrowableOfType(UnprovenException.class, () -> verify(credentials));
  }

  private AbstractThrowableAssert<?, ?> assertRefused(Credentials credentials) {
    return assertRefusedAs(KmsException.Kind.UNAUTHORIZED, () -> verify(credentials));
  }

  private static Credentials withWallet(Credentials credentials, String wallet) {
    return new Credentials(
        credentials.signature(),
        credentials.nonce(),
        credentials.timestamp(),
        Optional.ofNullable(wallet));
  }
}
