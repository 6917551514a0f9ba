package io.novakms.http;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.grant.GrantToken;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** For tests of grants: {@link #app} issues them to callers that the registry does not know. */
abstract class ServedGrants extends PersonRequests {
  static final String ISSUE = "/kms/grants/issue";
  static final String REVOKE = "/kms/grants/revoke";
  static final String MESSAGE_KEY = "/kms/message-key";
  static final String APPS = "/apps/49/";

  ServedGrants() {
    super(Map.of());
  }

  /** Returns a new holder of a grant named "job", which lasts for an hour. */
  TestApp holder(String... rights) {
    TestApp holder = stranger();
    return hold(holder, terms(holder, rights));
  }

  TestApp hold(TestApp holder, ObjectNode terms) {
    holder.caller().hold(token(terms));
    return holder;
  }

  String token(ObjectNode terms) {
    String unsigned = app.call("POST", ISSUE, terms).get("unsigned_token").stringValue();
    return unsigned + "." + app.caller().sign(GrantToken.issuerText(unsigned));
  }

  static ObjectNode terms(TestApp holder, String... rights) {
    ObjectNode terms = object().put("name", "job").put("valid_seconds", 3600);
    List.of(rights).forEach(terms.putArray("allow")::add);
    terms
        .putObject("holder")
        .put("wallet", holder.wallet().address())
        .put("tee_pubkey", holder.caller().publicKey().hex());
    return terms;
  }

  static Exchange probe(TestApp caller) {
    return caller.send("POST", TestApp.DERIVE, object().put("path", "nova-kms/version"));
  }

  static JsonNode sealedRefusal(TestApp caller, Exchange exchange) {
    return caller
        .caller()
        .open(StrictJson.object(exchange.answer().body()).get("sealed").toString());
  }

  static void assertNotGranted(Exchange exchange) {
    ErrorShape.assertRefused(exchange, 403, "not_granted");
    assertThat(exchange.answer().body()).contains("\"sealed\"");
  }
}
