package io.novakms.auth;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.WalletKey;
import io.novakms.model.KmsException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class CallerAuthenticationTest {
  private static final WalletKey ALICE = TestNode.key(1);
  private static final WalletKey BOB = TestNode.key(2);

  private final TestNode node =
      new TestNode(TestNode.key(3).wallet(), Instant.ofEpochSecond(1_767_225_600));
  private final CallerAuthentication production = new CallerAuthentication(node.proofs, false);
  private final CallerAuthentication development = new CallerAuthentication(node.proofs, true);

  @ParameterizedTest
  @EnumSource(names = {"APP", "PEER"})
  void callerIsRecognizedWithoutUsingItsProofUp(CallerKind kind) {
    Map<String, String> headers = headers(kind);

    assertThat(production.recognize(headers::get, Optional.empty())).contains(ALICE.wallet());
    assertThat(production.recognize(headers::get, Optional.empty())).contains(ALICE.wallet());
    assertThat(production.authenticate(kind, headers::get, Optional.empty(), "").wallet())
        .isEqualTo(ALICE.wallet());
    assertThat(production.recognize(headers::get, Optional.empty())).isEmpty();
  }

  @Test
  void nobodyIsRecognizedByWhatProvesNothing() {
    Map<String, String> others = headers(CallerKind.APP);
    others.put("x-app-wallet", BOB.wallet().toString());
    Map<String, String> without = headers(CallerKind.APP);
    without.remove("x-app-nonce");

    assertThat(production.recognize(others::get, Optional.empty())).isEmpty();
    assertThat(production.recognize(without::get, Optional.empty())).isEmpty();
    assertThat(production.recognize(Map.<String, String>of()::get, Optional.empty())).isEmpty();
    assertThat(development.recognize(devHeader(ALICE.wallet().toString())::get, Optional.empty()))
        .isEmpty();
  }

  @Test
  void headersOfAnAppAreNoneOfAPeer() {
    assertUnauthorized(production, CallerKind.PEER, headers(CallerKind.APP))
        .hasMessageContaining("x-kms-signature is missing");
  }

  @Test
  void developmentIdentityIsWorthNothingInProduction() {
    assertUnauthorized(production, CallerKind.APP, devHeader(ALICE.wallet().toString()))
        .hasMessageContaining("x-app-signature is missing");
  }

  @Test
  void developmentIdentityStandsInForAnApp() {
    Proof proof =
        development.authenticate(
            CallerKind.APP, devHeader(ALICE.wallet().toString())::get, Optional.empty(), "");

    assertThat(proof.wallet()).isEqualTo(ALICE.wallet());
    assertThat(proof.signature()).isEmpty();
  }

  @Test
  void developmentIdentityNeverStandsInForAPeer() {
    assertUnauthorized(development, CallerKind.PEER, devHeader(ALICE.wallet().toString()));
  }

  @Test
  void signatureCountsMoreThanADevelopmentIdentity() {
    Map<String, String> headers = headers(CallerKind.APP);
    headers.put(CallerAuthentication.DEV_HEADER, BOB.wallet().toString());

    assertThat(
            development.authenticate(CallerKind.APP, headers::get, Optional.empty(), "").wallet())
        .isEqualTo(ALICE.wallet());
    assertUnauthorized(development, CallerKind.APP, headers);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "alice", "0x00"})
  void developmentIdentityIsAWallet(String text) {
    assertUnauthorized(development, CallerKind.APP, devHeader(text))
        .hasMessage("x-tee-wallet must be an address in hex");
  }

  @Test
  void proofDoesNotPrintWhatOthersCouldUse() {
    assertThat(
            production.authenticate(
                CallerKind.APP, headers(CallerKind.APP)::get, Optional.empty(), ""))
        .hasToString("Proof[APP, " + ALICE.wallet() + "]");
  }

  private Map<String, String> headers(CallerKind kind) {
    Credentials credentials = node.sign(kind, ALICE, node.nonce());
    Map<String, String> headers = new HashMap<>();
    headers.put(kind.signatureHeader(), credentials.signature());
    headers.put(kind.nonceHeader(), credentials.nonce());
    headers.put(kind.timestampHeader(), credentials.timestamp());
    headers.put(kind.walletHeader(), credentials.wallet().orElseThrow());
    return headers;
  }

  private static Map<String, String> devHeader(String wallet) {
    return new HashMap<>(Map.of(CallerAuthentication.DEV_HEADER, wallet));
  }

  private static AbstractThrowableAssert<?, ?> assertUnauthorized(
      CallerAuthentication authentication, CallerKind kind, Map<String, String> headers) {
    return assertRefusedAs(
        KmsException.Kind.UNAUTHORIZED,
        () -> authentication.authenticate(kind, headers::get, Optional.empty(), ""));
  }
}
