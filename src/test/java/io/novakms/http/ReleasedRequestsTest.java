package io.novakms.http;

import io.novakms.auth.CallerKind;
import io.novakms.auth.ProofOfPossession;
import io.novakms.caller.CallException;
import io.novakms.caller.NodeCaller;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.keys.KeyLocks;
import io.novakms.model.AppVersion;
import io.novakms.registry.AppCaller;
import io.novakms.released.Corpus;
import io.novakms.released.Outcome;
import io.novakms.tee.Envelope;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.tool.ChannelUse;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends the {@link Corpus} of apps' and people's requests to a node. */
@Tag("ci")
class ReleasedRequestsTest extends ServedChannel {
  /** The values of these properties depend on random keys, or on earlier requests. */
  private static final Set<String> VARYING =
      Set.of("version", "updated_at_ms", "expires_at_ms", "revision", "by", "request", "route");

  private static final String NO_LIMIT = "1000000";

  private final CryptoProviders crypto = CryptoProviders.available();

  /** The app's owner, who is also an operator. */
  private final Tee person = new KeystoreTee(TeeKeys.generate(crypto), crypto);

  private int sent;

  @Test
  void statusesAndResponsesAreThoseOfTheRelease() throws IOException {
    Corpus.check("requests", this::reader);
  }

  private Corpus.Reader reader(JsonNode sample) {
    startNode();
    String method = sample.get("method").asString();
    String route = sample.get("route").asString();
    NodeCaller channel = caller(register(APP), ChannelUse.REQUIRE);
    if (route.equals("/nodes")) {
      joinPeer();
    }
    return template -> {
      String unique = "unique-" + sent++ + "-";
      String text = template.replace("UNIQUE", unique);
      Answer answer =
          switch (sample.get("as").asString()) {
            case "anyone" -> http.send(method, route);
            case "app" -> asApp(method, route, text);
            case "channel" -> inChannel(channel, method, route, text);
            default -> asPerson(route, text);
          };
      if (answer.status() != 200) {
        return Outcome.refused(Integer.toString(answer.status()), answer.body());
      }
      JsonNode response = StrictJson.value(answer.body().replace(unique, "UNIQUE"));
      mask(response, sample.has("only_names"));
      return response;
    };
  }

  private void startNode() {
    restart(
        Map.of(
            "KMS_OPERATORS", person.wallet().address(),
            "RATE_LIMIT_PER_MINUTE", NO_LIMIT,
            "NONCE_RATE_LIMIT_PER_MINUTE", NO_LIMIT));
    node.world.owners.put(APP, person.wallet());
    AppCaller instance =
        new AppCaller(
            APP,
            BigInteger.ONE,
            app.caller().publicKey(),
            app.wallet(),
            Optional.of(new AppVersion(BigInteger.ONE, "ab".repeat(32), BigInteger.ONE)),
            Optional.empty(),
            Optional.empty());
    node.registry.put(app.wallet(), () -> instance);
    write("there", "hi");
    write("nova-kms/secrets/there", "hi");
    // Without the check of each response against the OpenAPI document, which is slow.
    http = new RawHttp(http.base());
    app = new TestApp(app.caller(), http);
  }

  private Answer asApp(String method, String route, String text) {
    Answer answer =
        method.equals("GET")
            ? app.get(route).answer()
            : app.send(method, route, app.proof(), sealed(text)).answer();
    return answer.status() == 200 ? ok(app.caller().open(answer.body()).toString()) : answer;
  }

  /** The client of a channel sends only objects. */
  private static Answer inChannel(NodeCaller channel, String method, String route, String text) {
    try {
      return ok(send(channel, method, route, StrictJson.object(text)).toString());
    } catch (CallException e) {
      return new Answer(e.status(), Map.of(), e.getMessage());
    }
  }

  private Answer asPerson(String route, String text) {
    String bound =
        "{\"bound\":{\"method\":\"POST\",\"route\":\"%s\",\"at_ms\":%s,\"signer\":\"SIGNER\"}"
            .formatted(route, time.millis());
    String plain =
        text.startsWith("{") && !text.contains("\"bound\"")
            ? bound + (text.startsWith("{}") ? "" : ",") + text.substring(1)
            : text;
    long revision = node.graph.bean(KeyLocks.class).read(node.secret, APP).revision();
    plain = plain.replace("SIGNER", person.wallet().address()).replace("123456789", "" + revision);
    byte[] body =
        bytes(
            new Envelope(
                    person.publicKey(), person.encrypt(node.tee.publicKey(), plain), Envelope.FIELD)
                .toJson());
    String nonce = nonce();
    String now = Long.toString(time.instant().getEpochSecond());
    String signature =
        person.sign(
            ProofOfPossession.message(CallerKind.PERSON, nonce, node.tee.wallet(), now)
                + ProofOfPossession.coveredRequest(route, body));
    Map<String, String> proof =
        Map.of("x-wallet-signature", signature, "x-wallet-nonce", nonce, "x-wallet-timestamp", now);
    Answer answer = http.send("POST", route, TestApp.headers(proof), body);
    if (answer.status() != 200) {
      return answer;
    }
    Envelope response = Envelope.parse(StrictJson.object(answer.body()));
    return ok(person.decrypt(response.sender(), response.sealed()));
  }

  private static Answer ok(String body) {
    return new Answer(200, Map.of(), body);
  }

  /** Removes the values that vary, or all values, and keeps their names in order. */
  private static void mask(JsonNode json, boolean all) {
    for (Map.Entry<String, JsonNode> property : json.properties()) {
      JsonNode value = property.getValue();
      if (all && property.getKey().equals("operators")) {
        ((ObjectNode) json).set(property.getKey(), value.get(0));
      } else if (!value.isObject() && (all || VARYING.contains(property.getKey()))) {
        ((ObjectNode) json).putNull(property.getKey());
      }
    }
    json.forEach(child -> mask(child, all));
  }
}
