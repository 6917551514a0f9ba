package io.novakms.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Any headers as a proof: refused as unauthorized, and nothing else comes of them. */
class ProofFuzzTest {
  private static final Wallet NODE = Wallet.parse("0x" + "11".repeat(20));

  private final TestNode node = new TestNode(NODE, Instant.ofEpochSecond(1_767_225_600));
  private final CallerAuthentication callers = new CallerAuthentication(node.proofs, false);

  @FuzzTest
  void provesNothing(FuzzedDataProvider data) {
    CallerKind kind = data.pickValue(CallerKind.values());
    Map<String, String> headers = new HashMap<>();
    if (data.consumeBoolean()) {
      headers.put(kind.walletHeader(), data.consumeString(50));
    }
    if (data.consumeBoolean()) {
      headers.put(
          kind.timestampHeader(),
          data.consumeBoolean() ? node.timestamp() : data.consumeString(30));
    }
    if (data.consumeBoolean()) {
      headers.put(
          kind.nonceHeader(), data.consumeBoolean() ? node.nonce() : data.consumeString(40));
    }
    boolean isHex = data.consumeBoolean();
    byte[] rest = data.consumeRemainingAsBytes();
    headers.put(kind.signatureHeader(), isHex ? Hex.encode(rest) : Hex.encodePrefixed(rest));
    try {
      Proof proof = callers.authenticate(kind, headers::get, Optional.empty(), "");
      // Any 65 bytes are a signature of some wallet, of which only the registry knows nothing.
      assertThat(proof.kind()).isEqualTo(kind);
      assertThat(rest).hasSize(65);
    } catch (KmsException e) {
      assertThat(e.kind()).isIn(KmsException.Kind.UNAUTHORIZED, KmsException.Kind.RATE_LIMITED);
    }
  }
}
