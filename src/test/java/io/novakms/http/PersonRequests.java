package io.novakms.http;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.TestApp.object;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.StrictJson;
import io.novakms.tee.Envelope;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.AuditLines;
import io.novakms.testing.RawHttp.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds by hand, from the specification, the requests that people sign with their wallets. */
abstract class PersonRequests extends ServedApp {
  @AutoClose final AuditLines audit = new AuditLines();

  PersonRequests(Map<String, String> settings) {
    super(settings);
  }

  static Tee person() {
    CryptoProviders crypto = CryptoProviders.available();
    return new KeystoreTee(TeeKeys.generate(crypto), crypto);
  }

  static ObjectNode secret(String name) {
    return object().put("name", name).put("value", "aGk=");
  }

  static ObjectNode underPolicy(String name) {
    ObjectNode request = object().put("name", name).put("plaintext", "aHVudGVyMg==");
    request.putObject("policy").put("policy", 1).putObject("callers").put("min_version", 2);
    return request;
  }

  List<String> storedKeys() {
    return recordsOf(node.store).keys(APP);
  }

  Answer send(Tee person, String route, ObjectNode fields) {
    String body = seal(person, route, fields);
    return post(route, sign(person, route, body), body);
  }

  ObjectNode bound(Tee person, String route) {
    return object()
        .put("method", "POST")
        .put("route", route)
        .put("at_ms", time.millis())
        .put("signer", person.wallet().address());
  }

  String seal(Tee person, String route, ObjectNode fields) {
    return envelope(person, fields.deepCopy().set("bound", bound(person, route)));
  }

  String envelope(Tee person, ObjectNode plain) {
    var sealed = person.encrypt(node.tee.publicKey(), plain.toString());
    return new Envelope(person.publicKey(), sealed, Envelope.FIELD).toJson().toString();
  }

  List<String> sign(Tee person, String route, String body) {
    String nonce = app.freshNonce();
    String now = Long.toString(time.millis() / 1000);
    String wallet = node.tee.wallet().address();
    String hash = Sha256.hexOf(body.getBytes(UTF_8));
    String text = String.join(":", "NovaKMS:WalletAuth", nonce, wallet, now, route, hash);
    return List.of(
        "x-wallet-signature: " + person.sign(text),
        "x-wallet-nonce: " + nonce,
        "x-wallet-timestamp: " + now);
  }

  Answer post(String route, List<String> headers, String body) {
    return http.send("POST", route, new ArrayList<>(headers), body.getBytes(UTF_8));
  }

  JsonNode open(Tee person, Answer response) {
    assertThat(response.status()).as(response.body()).isEqualTo(200);
    Envelope envelope = Envelope.parse(StrictJson.object(response.body()));
    return StrictJson.object(person.decrypt(node.tee.publicKey(), envelope.sealed()));
  }

  void assertRefusedAndAudited(Answer response, String event) {
    assertThat(response.status()).as(response.body()).isEqualTo(403);
    assertThat(audit.last().path("event").asString()).isEqualTo(event);
    assertThat(audit.last().path("outcome").asString()).isEqualTo("refused");
  }

  void assertEvent(String event, String outcome, Tee person) {
    JsonNode last = audit.last();
    assertThat(
            List.of("event", "outcome", "wallet").stream().map(name -> last.path(name).asString()))
        .containsExactly(event, outcome, person.wallet().address());
  }
}
