package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.secret.TestSecrets;
import io.novakms.store.TestStores;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.testing.TestNode;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** For tests of the routes of apps: the node's gate is open, and an instance of an app calls it. */
abstract class ServedApp extends ServedNode {
  TestApp app;

  ServedApp() {
    this(Map.of());
  }

  ServedApp(Map<String, String> settings) {
    super(settings);
    open();
  }

  /** Goes on with another node, and another instance of the app. */
  final void restart(Map<String, String> settings) {
    serve(settings);
    open();
  }

  /** Goes on with the master secret and the app of a known answer; returns the app. */
  final AppId restartAsIn(JsonNode vector) {
    byte[] secret = Hex.decode(vector.path("master_secret").stringValue(null));
    AppId id = AppId.parse(vector.path("app_id").asString());
    serve(TestNode.serving(TestSecrets.verified(MasterSecret.of(secret))));
    app = new TestApp(node, http, id);
    return id;
  }

  private void open() {
    node.heart.open();
    app = new TestApp(node, http, APP);
  }

  /** Has the app write a value, which has to succeed. */
  final JsonNode write(String key, String text) {
    return app.call("PUT", DATA, TestApp.value(key, text));
  }

  /** Has the app delete a value, which has to succeed. */
  final JsonNode delete(String key) {
    return app.call("DELETE", DATA, TestApp.object().put("key", key));
  }

  /** The value that the app reads under {@code key}, as it stands in a path. */
  final String read(String key) {
    return TestApp.text(app.read(DATA + "/" + key));
  }

  /** Has the app ask for a write, which may be refused. */
  final Exchange put(JsonNode body) {
    return app.send("PUT", DATA, body);
  }

  /** Stores the value that each {@link AppRoute} needs. */
  final void storeThere() {
    byte[] stored = node.values.seal(node.secret.keys().dataKey(APP), new byte[1]);
    TestStores.put(node.store, APP, "there", stored, 0);
  }

  /** Moves the time on, and renews the gate's lease. */
  final void later(Duration span) {
    time.advance(span);
    node.heart.open();
  }

  /** The app's envelope around {@code inner}. */
  final String sealed(String inner) {
    return app.caller().sealText(inner).toString();
  }

  /** Checks that the node signed the answer, and takes the nonce that came with it. */
  final void assertSigned(Exchange exchange) {
    assertThat(app.caller().signerOfAnswer(exchange.proof(), exchange.answer()))
        .isEqualTo(node.tee.wallet());
    assertThat(exchange.answer().header("X-KMS-Next-Nonce")).isNotBlank();
    assertThat(app.read(DATA).path("app_id").intValue()).isEqualTo(49);
  }

  final void assertSignedRefusal(Exchange exchange, int status, String code, String... words) {
    assertRefused(exchange, status, code, words);
    assertSigned(exchange);
  }
}
