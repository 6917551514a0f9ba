package io.novakms.sync;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.testing.Members;
import io.novakms.testing.NoRotation;
import io.novakms.testing.TestHandovers;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class SyncServiceTest {
  private static final CryptoProviders PROVIDERS = CryptoProviders.available();
  private static final SecretSealing SEALING = new SecretSealing(PROVIDERS);
  private static final String SIGNATURE = "0x" + "5a".repeat(65);
  private static final Wallet CALLER = Members.wallet(2);

  private final VerifiedSecret secret = TestSecrets.verified(3);
  private final ObjectNode envelope = object().put("nonce", "00").put("encrypted_data", "11");
  private final SyncService service =
      new SyncService(
          Map.of(
              MasterSecretRequest.TYPE,
              new MasterSecretHandler(SEALING, TestHandovers.off(), NoRotation::candidate),
              "echo",
              request -> object().put("status", "ok").set("said", request.inner().get("say"))));

  @Test
  void masterSecretComesSealedForTheFreshKeyOfTheRequest() {
    P384KeyPair fresh = SEALING.requestKeys();
    ObjectNode answer = answer(secretRequest(fresh), Optional.empty());

    assertThat(answer.path("status").stringValue(null)).isEqualTo("ok");
    assertThat(SEALING.open(fresh, (SealedSecret) MasterSecretResponse.of(answer).sealed()))
        .isEqualTo(TestSecrets.secret(3));
  }

  @Test
  void masterSecretRequestWithoutAProperKeyIsRefused() {
    ObjectNode inner = object().put("type", "master_secret_request");

    assertRefused(inner, Kind.BAD_REQUEST);
    assertRefused(inner.put("ecdh_pubkey", "00ff"), Kind.BAD_REQUEST);
    assertRefused(inner.put("ecdh_pubkey", 7), Kind.BAD_REQUEST);
  }

  @Test
  void everyOtherTypeNeedsTheSyncMacOverTheEnvelopeAsSent() {
    ObjectNode inner = object().put("type", "echo").put("say", "hello");
    String mac = secret.syncMac().sign(envelope);

    assertThat(answer(inner, Optional.of(mac)).path("said").stringValue(null)).isEqualTo("hello");
    assertRefusedAs(Kind.FORBIDDEN, () -> answer(inner, Optional.empty()));
    assertThatThrownBy(() -> answer(inner, Optional.of("00" + mac.substring(2))))
        .isInstanceOf(KmsException.class);
    assertThatThrownBy(
            () -> answer(inner, Optional.of(TestSecrets.verified(4).syncMac().sign(envelope))))
        .isInstanceOf(KmsException.class);
  }

  @Test
  void unknownTypeIsABadRequestOnlyForOneWhoKnowsTheSyncKey() {
    ObjectNode inner = object().put("type", "no_such_type");

    assertRefusedAs(
        Kind.BAD_REQUEST, () -> answer(inner, Optional.of(secret.syncMac().sign(envelope))));
    assertRefused(inner, Kind.FORBIDDEN);
    ObjectNode next =
        answer(inner.put("type", "echo"), Optional.of(secret.syncMac().sign(envelope)));
    assertThat(next.path("status").stringValue(null)).as("the next request").isEqualTo("ok");
  }

  @Test
  void missingOrStrangeTypeIsABadRequest() {
    assertRefused(object(), Kind.BAD_REQUEST);
    assertRefused(object().put("type", 5), Kind.BAD_REQUEST);
  }

  @Test
  void senderWalletHasToBeTheCallersWhereItIsThere() {
    ObjectNode inner = secretRequest(SEALING.requestKeys());

    inner.put("sender_wallet", CALLER.address().toUpperCase());
    assertThat(answer(inner, Optional.empty())).isNotNull();
    assertRefused(inner.put("sender_wallet", Members.wallet(9).address()), Kind.FORBIDDEN);
    assertRefused(inner.put("sender_wallet", 9), Kind.FORBIDDEN);
    assertRefused(inner.put("sender_wallet", "x"), Kind.FORBIDDEN);
  }

  private ObjectNode answer(ObjectNode inner, Optional<String> mac) {
    return service.answer(
        new SyncRequest(secret, CALLER, SIGNATURE, envelope, inner, mac, bytes -> {}));
  }

  private void assertRefused(ObjectNode inner, Kind kind) {
    assertRefusedAs(kind, () -> answer(inner, Optional.empty()));
  }

  private static ObjectNode secretRequest(P384KeyPair keys) {
    return object().put("type", "master_secret_request").put("ecdh_pubkey", keys.publicKey().hex());
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
