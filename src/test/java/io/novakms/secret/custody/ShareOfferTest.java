package io.novakms.secret.custody;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.TestCustodians;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** What a custodian sends, as JSON and back. */
class ShareOfferTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00.123Z");

  private final TestCustodians custodians = new TestCustodians();
  private final CustodyFile file =
      CustodyFiles.make(custodians.twoOfThree(), TestSecrets.verified(7));
  private final CustodyFileReader reader = new CustodyFileReader(CustodyFiles.CRYPTO);

  @Test
  void whatIsSentIsReadAsItWas() {
    ShareOffer sent = custodians.offer(2, Purpose.REHEARSE, file, NOW);

    ShareOffer read = ShareOffer.parse(overTheWire(json(sent)), reader, CustodyFiles.SHARE_KEY);

    assertThat(read.purpose()).isEqualTo(Purpose.REHEARSE);
    assertThat(read.at()).isEqualTo(NOW);
    assertThat(read.file().digest()).isEqualTo(file.digest());
    assertThat(read.share().index()).isEqualTo(2);
    assertThat(InsecureSecretAccess.bytes(read.share()))
        .isEqualTo(InsecureSecretAccess.bytes(sent.share()));
  }

  @ParameterizedTest
  @CsvSource({
    "type, custody_file, type",
    "purpose, steal, purpose",
    "at_ms, now, at_ms",
    "at_ms, , at_ms",
    "index, 1, index",
    "hybrid_share, 0707, share",
    "hybrid_share, , share",
    "custody_file, {}, custody file"
  })
  void eachFieldThatIsNotAsItShouldBeIsNamed(String field, String value, String named) {
    ObjectNode json = json(custodians.offer(1, Purpose.RECOVER, file, NOW));
    json.put(field, value);

    assertRefusedAs(Kind.BAD_REQUEST, () -> ShareOffer.parse(json, reader, CustodyFiles.SHARE_KEY))
        .hasMessageContaining(named);
  }

  @Test
  void timeThatNoLongHoldsIsRefused() {
    ObjectNode json = json(custodians.offer(1, Purpose.RECOVER, file, NOW));
    json.put("at_ms", 1e300);
    assertThatThrownBy(() -> ShareOffer.parse(json, reader, CustodyFiles.SHARE_KEY))
        .hasMessageContaining("at_ms");
    json.put("at_ms", new java.math.BigInteger("9".repeat(30)));
    assertThatThrownBy(() -> ShareOffer.parse(json, reader, CustodyFiles.SHARE_KEY))
        .hasMessageContaining("at_ms");
  }

  private ObjectNode json(ShareOffer offer) {
    return custodians.sent(offer, CustodyFiles.SHARE_KEY.receiver());
  }

  private static ObjectNode overTheWire(ObjectNode json) {
    String text = new String(CanonicalJson.encode(json), StandardCharsets.UTF_8);
    return (ObjectNode) StrictJson.value(text);
  }
}
