package io.novakms.http;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.testing.AuditLines;
import io.novakms.testing.Payments;
import io.novakms.testing.TestApp;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What the audit event of a signature says about it. */
class SignatureAuditTest extends ServedNode {
  private static final List<String> FACTS =
      List.of("digest", "transaction_hash", "signer", "policy_hash");
  private static final Payments PAYMENTS = new Payments("agent", 10, 3_600);

  @AutoClose private final AuditLines audit = new AuditLines();

  @Test
  void eventLeadsFromATransactionToItsKeyAndPolicy() {
    TestApp app = app(Map.of("IN_ENCLAVE", "false"));
    ObjectNode key = object().put("key", "agent").set("policy", PAYMENTS.policy());
    JsonNode address = app.call("POST", "/kms/public-key", key).get("address");

    JsonNode signed = app.call("POST", "/kms/sign", PAYMENTS.recover(0, 1));

    assertThat(FACTS)
        .map(audit.last()::get)
        .doesNotContainNull()
        .containsExactly(
            signed.get("digest"),
            signed.get("transaction_hash"),
            address,
            signed.get("policy_hash"));
  }

  @Test
  void eachSignatureOfABatchHasItsOwnDigestAndARefusalHasNone() {
    String batch =
        """
        {"operations": [{"op": "sign", "key": "k", "digest": "%s"},
                        {"op": "sign", "key": "k", "digest": "00"},
                        {"op": "sign", "key": "k", "digest": "%s"}]}"""
            .formatted("11".repeat(32), "22".repeat(32));

    app(Map.of("IN_ENCLAVE", "false")).call("POST", "/kms/batch", StrictJson.object(batch));

    assertThat(audit.events())
        .map(event -> event.path("digest").asString("none"))
        .containsExactly("11".repeat(32), "none", "22".repeat(32));
  }

  @ParameterizedTest
  @CsvSource({
    "true, KMS_AUDIT_NAMES, sha256, false",
    "true, KMS_AUDIT_NAMES, plain, false",
    "true, KMS_AUDIT_SIGNATURES, true, true",
    "false, KMS_AUDIT_NAMES, sha256, false",
    "false, KMS_AUDIT_SIGNATURES, false, false"
  })
  void logThatHidesAppsShowsNoSignatureUnlessASettingAllowsIt(
      String inEnclave, String setting, String value, boolean isShown) {
    app(Map.of("IN_ENCLAVE", inEnclave, setting, value))
        .call("POST", "/kms/sign", PAYMENTS.recover(0, 1));

    assertThat(audit.last().path("event").asString()).isEqualTo("sign.transaction");
    assertThat(FACTS).map(audit.last()::has).containsOnly(isShown);
  }

  private TestApp app(Map<String, String> settings) {
    serve(settings);
    node.heart.open();
    return new TestApp(node, http, AppId.of(2));
  }
}
