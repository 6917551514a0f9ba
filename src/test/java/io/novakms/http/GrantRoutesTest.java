package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.SIGN;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Sha256;
import io.novakms.crypto.StrictJson;
import io.novakms.grant.GrantToken;
import io.novakms.model.AppId;
import io.novakms.tee.Tee;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.usage.UseNotes;
import io.novakms.usage.UsedName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Who can issue and use a grant, how it ends, and what a holder cannot learn. */
class GrantRoutesTest extends ServedGrants {
  private static final Duration CACHE_TIME = Duration.ofSeconds(61);

  private final Tee owner = person();

  @BeforeEach
  void registerOwner() {
    node.world.owners.put(APP, owner.wallet());
  }

  @Test
  void holderGetsTheAppsKeyWithoutAReadingOfTheChain() {
    ObjectNode path = object().put("path", "reports");
    TestApp holder = holder("derive:reports");
    int readings = node.readings.get();

    assertThat(holder.call("POST", DERIVE, path)).isEqualTo(app.call("POST", DERIVE, path));
    assertThat(node.readings).hasValue(readings);
  }

  @Test
  void responsesAndRefusalsNameTheGrantAndOnlyTheSealedOneNamesTheRight() {
    TestApp holder = stranger();
    String token = token(terms(holder, "inspect"));
    holder.caller().hold(token);

    Exchange refused = holder.get(DATA + "/orders");

    JsonNode sealed = sealedRefusal(holder, refused);
    assertThat(List.of(holder.caller().open(probe(holder).answer().body()), sealed))
        .map(response -> response.at("/bound/grant").asString())
        .containsOnly(GrantToken.of(token).id());
    assertThat(sealed.get("message").asString()).contains("'read:orders'");
    assertThat(refused.answer().body()).doesNotContain("orders");
  }

  @Test
  void tokenIsWorthlessWithAnotherWalletOrAnotherKey() {
    TestApp holder = stranger();
    TestApp thief = stranger();
    thief.caller().hold(token(terms(holder, "inspect")));
    ObjectNode otherKey = terms(holder, "inspect");
    otherKey.withObjectProperty("holder").put("tee_pubkey", thief.caller().publicKey().hex());

    assertRefused(probe(thief), 403, "grant_invalid", "other keys");
    assertRefused(probe(hold(holder, otherKey)), 403, "forbidden");
  }

  @Test
  void frontThatStripsOrSwapsTheGrantGetsNoKeyOfAnyApp() {
    TestApp other = new TestApp(node, http, AppId.of(50));
    String second = token(terms(other, "derive:*"));
    hold(other, terms(other, "inspect"));
    Map<String, String> stripped = other.proof();
    stripped.keySet().removeAll(List.of(GrantToken.HEADER, "x-app-wallet"));
    Map<String, String> swapped = other.proof();
    swapped.put(GrantToken.HEADER, second);

    for (Map<String, String> proof : List.of(stripped, swapped)) {
      String body = other.caller().seal(object().put("path", "a")).toString();
      assertThat(other.send("POST", DERIVE, proof, body).answer().status()).isEqualTo(403);
    }
  }

  @Test
  void grantEndsAtItsTimeByTheNodesClockOrTheChains() {
    TestApp first = holder("inspect");
    later(Duration.ofSeconds(3599));
    app.forgetNonce();
    assertOk(probe(first));
    TestApp second = holder("inspect");

    later(Duration.ofSeconds(1));
    assertRefused(probe(first), 403, "grant_ended", "expired");
    node.world.chainFacts.setBlockTime(time.instant().getEpochSecond() + 3600);
    assertRefused(probe(second), 403, "grant_ended", "expired");
  }

  @Test
  void grantEndsWithItsIssuer() {
    TestApp holder = holder("inspect");
    assertOk(probe(holder));

    node.registry.put(app.wallet(), () -> app.caller().instanceOf(AppId.of(50)));
    later(CACHE_TIME);
    assertRefused(probe(holder), 403, "grant_ended", "another app");
    node.registry.remove(app.wallet());
    later(CACHE_TIME);
    assertRefused(probe(holder), 403, "grant_ended", "issuer");
    assertThat(audit.last().path("grant").asString()).isEqualTo("job");
  }

  @Test
  void grantToAnotherAppsInstanceEndsWithThatInstance() {
    TestApp other = new TestApp(node, http, AppId.of(50));
    ObjectNode terms = terms(other, "inspect");
    terms.withObjectProperty("holder").put("app_id", 51);
    assertRefused(probe(hold(other, terms)), 403, "grant_ended", "another app");
    terms.withObjectProperty("holder").put("app_id", 50);
    assertThat(other.open(probe(hold(other, terms))).get("app_id").intValue()).isEqualTo(49);

    node.registry.remove(other.wallet());
    later(CACHE_TIME);

    assertRefused(probe(other), 403, "grant_ended", "holder");
  }

  @Test
  void revocationEndsTheEarlierGrantsOfItsNameAndNoLiftRevivesThem() {
    TestApp revoked = holder("inspect");
    TestApp other = stranger();
    hold(other, terms(other, "inspect").put("name", "other"));

    JsonNode response = app.call("POST", REVOKE, object().put("name", "job"));
    open(owner, send(owner, APPS + "locks/lift", object().put("others", true).put("revision", 9)));

    assertThat(response.at("/revoked/0/grant").asString()).isEqualTo("job");
    assertRefused(probe(revoked), 403, "grant_ended", "revoked");
    assertOk(probe(other));
    assertOk(probe(holder("inspect")));
  }

  @Test
  void revocationSaysThatANameIsAbsentOnlyIfTheListIsComplete() {
    holder("inspect");
    assertThat(listed("job")).isEqualTo("true");
    assertThat(listed("typo")).isEqualTo("false");
    assertThat(listed("*")).isEmpty();

    UseNotes notes = node.graph.bean(UseNotes.class);
    IntStream.range(0, 2_000).forEach(i -> notes.used(APP, UsedName.grant("g" + i, false)));

    assertThat(listed("job")).isEqualTo("true");
    assertThat(listed("g1999")).isEmpty();
  }

  @Test
  void ownerRevokesAllGrants() {
    TestApp holder = holder("inspect");

    open(owner, send(owner, APPS + "grants/revoke", object().put("name", "*")));

    assertEvent("grant.revoke", "ok", owner);
    assertRefused(probe(holder), 403, "grant_ended", "revoked");
  }

  @Test
  void instanceRevokesAllGrantsAfterAnAdminHasFilledTheLocks() {
    Tee admin = person();
    write("nova-kms/admins", "[\"" + admin.wallet().address() + "\"]");
    TestApp holder = holder("inspect");
    for (int length = 8_000, number = 0; length > 0; number++) {
      ObjectNode lock = object().put("name", number + "a".repeat(length));
      length /= send(admin, APPS + "locks/disable", lock).status() == 200 ? 1 : 4;
    }
    assertRefused(
        app.send("POST", REVOKE, object().put("name", "job")), 507, "storage_full", "--all");

    app.call("POST", REVOKE, object().put("name", "*"));

    assertRefused(probe(holder), 403, "grant_ended");
  }

  @Test
  void grantIsNotIssuedBeforeEveryMemberCouldFollowItsRevocation() {
    joinSilentMembers(1);

    assertRefused(app.send("POST", ISSUE, terms(app, "inspect")), 409, "upgrade_pending");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"valid_seconds\": 31622401}",
        "{\"valid_seconds\": 0}",
        "{\"name\": \"*\"}",
        "{\"allow\": \"inspect\"}",
        "{\"allow\": [\"read:\\ud800\"]}",
        "{\"allow\": [\"read:nova-kms/admins\"]}",
        "{\"holder\": null}",
        "{\"holder\": {\"wallet\": \"0x1\", \"tee_pubkey\": \"04\"}}"
      })
  void malformedTermsAreRefused(String change) {
    ObjectNode terms = terms(app, "inspect");
    String name = change.split("\"")[1];
    String text = terms.without(name).toString().replaceFirst("}$", ",") + change.substring(1);

    assertRefused(app.send("POST", ISSUE, text), 400, "bad_request");
  }

  @Test
  void grantMustStateItsEndAndFitIntoAHeader() {
    ObjectNode endless = terms(app, "inspect").without("valid_seconds");

    assertRefused(app.send("POST", ISSUE, endless), 400, "bad_request", "must end");
    assertRefused(
        app.send("POST", ISSUE, terms(app, "read:" + "a".repeat(2600))),
        400,
        "bad_request",
        "long");
    assertOk(probe(holder("read:" + "a".repeat(2300))));
  }

  @Test
  void instanceWithoutAGrantAndHolderOfAnotherAppAreNoAdmins() {
    assertRefused(app.send("POST", APPS + "secrets/list", object()), 403, "unauthorized");
    assertNotGranted(holder("inspect").send("POST", "/apps/50/secrets/list", object()));
  }

  @Test
  void keyWhosePolicyHasCallersIsRefusedAndOtherPoliciesApply() {
    TestApp holder = holder("sign:a", "derive:a", "decrypt");
    ObjectNode request = object().put("key", "a").put("path", "a").put("message", "aGk=");
    request.set("policy", underPolicy("a").get("policy"));

    List.of(SIGN, PUBLIC_KEY, DERIVE, MESSAGE_KEY)
        .forEach(route -> assertNotGranted(holder.send("POST", route, request)));
    request.set(
        "policy", StrictJson.value("{\"policy\":1,\"allow\":[{\"message\":{\"prefix\":\"x\"}}]}"));
    assertRefused(holder.send("POST", SIGN, request), 403, "policy_denied");
  }

  @Test
  void locksApplyToHolders() {
    TestApp holder = holder("derive:a", "encrypt");
    for (String name : List.of("a", "nova-kms/encrypt/v2")) {
      open(owner, send(owner, APPS + "locks/disable", object().put("name", name)));
    }

    assertRefused(holder.send("POST", DERIVE, object().put("path", "a")), 403, "key_disabled");
    assertRefused(holder.send("POST", MESSAGE_KEY, object()), 403, "key_disabled");
  }

  @Test
  void secretWithAPolicyCanNeitherBeReadNorReplacedNorSet() {
    open(owner, send(owner, APPS + "secrets/set", underPolicy("a")));
    String stored = app.read(DATA + "/nova-kms/secrets/a").get("value").asString();
    TestApp holder = holder("secret:*", "set-secret:*");
    String set = APPS + "secrets/set";

    assertNotGranted(holder.get(DATA + "/nova-kms/secrets/a"));
    assertRefused(holder.send("POST", set, secret("a")), 409, "policy_required");
    assertNotGranted(holder.send("POST", set, secret("a").put("value", stored)));
    assertNotGranted(holder.send("POST", set, underPolicy("b")));
    assertNotGranted(holder.send("POST", set, secret("b").put("ttl_ms", 1)));
  }

  @Test
  void probeRevealsNoStoredValue() {
    TestApp holder = holder("encrypt");
    assertRefused(holder.get(DATA + "/nova-kms/version"), 404, "not_found");

    write("nova-kms/version", "private");

    assertNotGranted(holder.get(DATA + "/nova-kms/version"));
  }

  @Test
  void writerCannotTestGuessesOfAValueThatIsWrittenOnce() {
    restart(Map.of("KMS_CREATE_ONLY_KEYS", "pins/"));
    write("pins/a", "1234");

    assertRefused(holder("write:*").send("PUT", DATA, value("pins/a", "1234")), 409, "conflict");
    assertOk(holder("write:*", "read:*").send("PUT", DATA, value("pins/a", "1234")));
  }

  @Test
  void addressRevealsNothingOfAPrivateKeyThatIsNotGranted() {
    restart(Map.of("KMS_CREATE_ONLY_KEYS", "own/"));
    write("own/private_key", "11".repeat(32));

    assertOk(app.get(DATA + "/own/address"));
    assertRefused(holder("read:own/address").get(DATA + "/own/address"), 404, "not_found");
    assertNotGranted(holder("write:own/address").send("PUT", DATA, value("own/address", "x")));
  }

  @Test
  void writerCannotTestGuessesByRepeatingAnInstancesIds() {
    ObjectNode named = value("a", "1234").put("id", "invoice-17");
    ObjectNode once = value("b", "1234");
    once.putObject("once").put("id", "x").put("sent_at_ms", time.millis());
    TestApp holder = holder("write:*");

    for (ObjectNode write : List.of(named, once)) {
      JsonNode version = app.call("PUT", DATA, write).get("version");
      JsonNode own = holder.call("PUT", DATA, write).get("version");
      assertThat(own)
          .isNotEqualTo(version)
          .isEqualTo(holder.call("PUT", DATA, write).get("version"));
    }
  }

  @Test
  void pagesAndTheirEndsShowOnlyPermittedNames() {
    IntStream.range(0, 5).forEach(i -> write("b/" + i, "x"));
    List.of("a/1", "c/1", "c/2", "d").forEach(key -> write(key, "x"));
    TestApp holder = holder("read:a/*", "read:c/*");

    JsonNode first = holder.read(DATA + "?limit=2");
    JsonNode last = holder.read(DATA + "?limit=1&after=c/1");

    assertThat(first.get("keys")).map(JsonNode::asString).containsExactly("a/1", "c/1");
    assertThat(first.get("next").asString()).isEqualTo("c/1");
    assertThat(last.get("keys")).map(JsonNode::asString).containsExactly("c/2");
    assertThat(last.has("next")).isFalse();
    assertThat(holder.read(DATA + "?prefix=b/&limit=1").propertyNames()).doesNotContain("next");
  }

  @Test
  void eventsNameTheGrantItsHolderAndItsIssuer() {
    TestApp holder = holder("read:a/*", "decrypt");
    JsonNode issued = audit.last();
    holder.get(DATA + "/b");

    assertThat(issued.get("rights")).map(JsonNode::asString).containsExactly("read:a/*", "decrypt");
    assertThat(List.of(issued, audit.last()))
        .map(
            e ->
                List.of("grant", "issuer", "holder").stream()
                    .map(e::path)
                    .map(JsonNode::asString)
                    .toList())
        .containsOnly(List.of("job", app.wallet().address(), holder.wallet().address()));
    assertThat(audit.last().get("key").asString()).isEqualTo("b");
  }

  @Test
  void logThatHidesNamesHidesThoseInRights() {
    restart(Map.of("KMS_AUDIT_NAMES", "sha256"));

    holder("read:orders/*", "decrypt");

    assertThat(audit.last().get("rights_sha256"))
        .map(JsonNode::asString)
        .containsExactly(
            "read:" + Sha256.hexOf("orders/".getBytes(StandardCharsets.UTF_8)) + "*", "decrypt");
  }

  @Test
  void listOfKeysHasEachGrantsLastUse() {
    token(terms(app, "inspect").put("name", "unused"));

    JsonNode list = holder("inspect").call("POST", APPS + "keys/list", object());

    assertThat(list.get("grants"))
        .map(row -> row.get("name").asString() + " " + row.get("last_used_hour_ms").isNull())
        .containsExactly("job false", "unused true");
    assertThat(list.get("keys")).isEmpty();
  }

  @Test
  void holdersLeaveEachOtherAndTheInstancesTheirRate() {
    restart(Map.of("KMS_APP_RATE_LIMIT_PER_MINUTE", "16"));
    List<TestApp> holders = List.of(holder("inspect"), holder("inspect"), holder("inspect"));

    assertThat(holders)
        .map(one -> IntStream.range(0, 9).filter(_ -> probe(one).answer().status() == 200).count())
        .containsExactly(4L, 4L, 0L);
    assertOk(probe(app));
  }

  @Test
  void costlyBatchTakesNoMoreThanItsHoldersOwnRate() {
    restart(Map.of("KMS_APP_RATE_LIMIT_PER_MINUTE", "240"));
    TestApp other = holder("inspect");
    ObjectNode batch = object();
    ObjectNode sign = object().put("op", "sign").put("algorithm", "ml-dsa-87").put("key", "a");
    batch.putArray("operations").addAll(Collections.nCopies(100, sign));

    assertOk(holder("inspect").send("POST", "/kms/batch", batch));

    assertOk(probe(other));
    assertOk(probe(app));
    assertThat(node.limits.known().contains(other.wallet())).isFalse();
  }

  private String listed(String name) {
    return app.call("POST", REVOKE, object().put("name", name)).path("listed").asString("");
  }
}
