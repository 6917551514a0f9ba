package io.novakms.http.guard;

import static io.novakms.testing.GuardedNode.APP;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.object;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.auth.ChannelRoute;
import io.novakms.crypto.ChannelCipher;
import io.novakms.crypto.ChannelExchange;
import io.novakms.crypto.ChannelKey;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MlKem1024;
import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Json;
import io.novakms.peer.PeerHttp;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.Members;
import io.novakms.testing.NodeEntry;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.WalletCount;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The checks of correctly signed requests that open or use a channel. */
class ChannelSafeguardsTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final String SET_SECRET = "/apps/49/secrets/set";

  private final GuardedNode guarded = new GuardedNode(Map.of());
  private final TestNode node = guarded.node;
  private final NodeEntry entry = new NodeEntry(node.graph, guarded.time);
  private final ChannelCipher cipher = new ChannelCipher(CRYPTO);

  @ParameterizedTest
  @EnumSource(names = {"APP", "PERSON"})
  void openingMustNameItsSigner(CallerKind kind) {
    Client client = permitted(kind);
    ObjectNode opening = client.opening();
    opening.withObjectProperty("bound").put("signer", Members.wallet(1).address());

    assertStatus(client.open(opening), 403, "must be the signing wallet");
  }

  @Test
  void openingMustNameItsRoute() {
    Client app = permitted(CallerKind.APP);

    assertStatus(app.open(app.bound(DERIVE, app.opening())), 403, "unauthorized");
  }

  @ParameterizedTest
  @CsvSource({"31, 400", "32, 200"})
  void secretOfAnOpeningMustHave32Bytes(int length, int status) {
    Client app = permitted(CallerKind.APP);

    assertThat(app.open(app.opening().put("secret", base64(new byte[length]))).status())
        .isEqualTo(status);
  }

  @ParameterizedTest
  @EnumSource(names = {"APP", "PERSON"})
  void openingCountsAsTheWorkOfTwoRequests(CallerKind kind) {
    Client client = permitted(kind).openChannel();

    assertThat(WalletCount.of(node.limits, client.keys.wallet())).isEqualTo(2);
  }

  @Test
  void processesThatEachOpenAChannelForOneRequestCountAsTwoRequestsEach() {
    Client app = permitted(CallerKind.APP);

    for (int i = 0; i < 3; i++) {
      app.openChannel().callInChannel();
    }

    assertThat(WalletCount.of(node.limits, app.keys.wallet())).isEqualTo(6);
  }

  @Test
  void listOfOldSecretsCountsByTheValuesThatItDecrypts() {
    Client admin = permitted(CallerKind.PERSON).openChannel();
    ObjectNode large = secret().put("value", base64(new byte[400_000]));
    assertThat(admin.inChannel(SET_SECRET, large).status()).isEqualTo(200);
    guarded.time.advance(Duration.ofSeconds(1));

    Answer listed = admin.inChannel("/apps/49/locks/list", object().put("below", 0));

    assertThat(listed.status()).isEqualTo(200);
    assertThat(WalletCount.of(node.limits, admin.keys.wallet())).isEqualTo(3);
  }

  @Test
  void openingCountsAgainstTheLimitOfItsWallet() {
    Client app = permitted(CallerKind.APP);
    node.limits.checkCost(guarded.client(), app.keys.wallet(), 6_000);
    app.openChannel();

    assertStatus(app.open(app.opening()), 429, "from this wallet");
  }

  @Test
  void personWhoIsNotAnAdminCannotOpenAChannel() {
    permitted(CallerKind.PERSON);
    Client other = new Client(CallerKind.PERSON);

    assertStatus(other.open(other.opening()), 403, "its only admin is its owner");
  }

  @Test
  void formerOwnerCannotUseAnOpenChannel() {
    Client former = permitted(CallerKind.PERSON).openChannel();
    permitted(CallerKind.PERSON);
    guarded.time.advance(Duration.ofMinutes(10));
    node.heart.open();

    assertStatus(former.inChannel(SET_SECRET, secret()), 403, "its only admin is its owner");
  }

  @Test
  void responseToAnAdminIsSealedInTheChannel() {
    Client admin = permitted(CallerKind.PERSON).openChannel();

    Answer response = admin.inChannel(SET_SECRET, secret());

    assertThat(admin.plaintext(response).at("/bound/status").asInt()).isEqualTo(200);
  }

  @ParameterizedTest
  @EnumSource(names = {"APP", "PERSON"})
  void responseIsSignedOnlyOutsideAChannel(CallerKind kind) {
    Client client = permitted(kind);

    assertThat(client.open(client.opening()).header(kind.responseHeader())).isNotNull();
    assertThat(client.openChannel().callInChannel().header(kind.responseHeader())).isNull();
  }

  @Test
  void openingMustNotHaveATicket() {
    Client app = permitted(CallerKind.APP).openChannel();

    assertStatus(app.inChannel(app.openingPath, app.opening()), 403, "must be exactly");
  }

  @Test
  void proofWithoutATicketIsValidOnlyForAnOpening() {
    Client app = permitted(CallerKind.APP);

    Answer response = app.inEnvelope(DERIVE, app.bound(DERIVE, object().put("path", "p")));

    assertStatus(response, 403, "forbidden");
  }

  @ParameterizedTest
  @CsvSource({"16384, 200", "16385, 400"})
  void routeOfAReadHasAtMost16384Characters(int length, int status) {
    Client app = permitted(CallerKind.APP).openChannel();
    String start = DATA + "?ignored=";
    ObjectNode read = object().put("route", start + "x".repeat(length - start.length()));

    assertThat(app.inChannel(DATA, read).status()).isEqualTo(status);
  }

  @ParameterizedTest
  @EnumSource(names = {"APP", "PERSON"})
  void callerInAChannelIsNotRecordedAsUsingEnvelopes(CallerKind kind) {
    permitted(kind).openChannel().callInChannel();

    assertThat(node.metrics.envelopeCallers().recent()).isEmpty();
  }

  @Test
  void adminWithoutAChannelIsRecordedAsUsingEnvelopes() {
    guarded.asAdmin(guarded.newCaller(CallerKind.PERSON), object(), request -> object());

    assertThat(node.metrics.envelopeCallers().recent()).containsExactly(APP);
  }

  /** Returns a registered instance of the app, or a person who is its owner from now on. */
  private Client permitted(CallerKind kind) {
    Client client = new Client(kind);
    if (kind == CallerKind.APP) {
      node.registry.put(client.keys.wallet(), () -> client.keys.instanceOf(APP));
    } else {
      node.world.owners.put(APP, client.keys.wallet());
    }
    return client;
  }

  private static ObjectNode secret() {
    return object().put("name", "token").put("value", base64(new byte[1]));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static byte[] bytes(JsonNode object, String field) {
    return Base64.getDecoder().decode(object.get(field).asString());
  }

  /** A caller that signs any request with the proof of a channel, unlike the product's callers. */
  private final class Client {
    private final CallerKind kind;
    private final TestCaller keys;
    private final String openingPath;
    private final MlKem1024 kem = new MlKem1024(CRYPTO.random());
    private final byte[] secret = new byte[ChannelCipher.SECRET_BYTES];
    private ChannelRoute lastRoute;
    private ChannelKey key;
    private String ticket;

    Client(CallerKind kind) {
      this.kind = kind;
      this.keys = guarded.newCaller(kind);
      this.openingPath = kind == CallerKind.APP ? "/kms/channel" : "/apps/49/channel";
    }

    /** Returns the plaintext of a valid opening. */
    ObjectNode opening() {
      return bound(
          openingPath,
          object().put("kem_public_key", base64(kem.publicKey())).put("secret", base64(secret)));
    }

    ObjectNode bound(String path, ObjectNode plain) {
      plain
          .putObject("bound")
          .put("method", "POST")
          .put("route", path)
          .put("at_ms", guarded.time.millis())
          .put("signer", keys.wallet().address());
      return plain;
    }

    Answer open(ObjectNode plain) {
      return inEnvelope(openingPath, plain);
    }

    /** Opens the channel that later requests use. */
    Client openChannel() {
      Answer response = open(opening());
      assertThat(response.status()).as(response.body()).isEqualTo(200);
      JsonNode opened = keys.open(response.body());
      ChannelExchange exchange =
          new ChannelExchange(
              keys.wallet(),
              keys.publicKey(),
              node.tee.wallet(),
              node.tee.publicKey(),
              lastRoute.digest());
      key = cipher.complete(exchange, kem, bytes(opened, "kem_ciphertext"), secret);
      ticket = opened.get("ticket").asString();
      return this;
    }

    /** Sends a request in the channel, which must succeed. */
    Answer callInChannel() {
      Answer response =
          kind == CallerKind.APP
              ? inChannel(DERIVE, object().put("path", "p"))
              : inChannel(SET_SECRET, secret());
      assertThat(response.status()).as(response.body()).isEqualTo(200);
      return response;
    }

    Answer inEnvelope(String path, ObjectNode plain) {
      return send(path, Optional.empty(), node.nonces.issue(guarded.client()), keys.seal(plain));
    }

    Answer inChannel(String path, ObjectNode plain) {
      String nonce = node.nonces.issue(guarded.client());
      String context = ChannelRoute.requestContext("POST", path, nonce, now());
      String sealed = base64(cipher.seal(key, context, Json.bytes(plain)));
      return send(path, Optional.of(ticket), nonce, object().put(ChannelRoute.FIELD, sealed));
    }

    /** Opens the response to the latest request in the channel. */
    JsonNode plaintext(Answer response) {
      byte[] sealed = bytes(StrictJson.object(response.body()), ChannelRoute.FIELD);
      String context = lastRoute.responseContext(response.status());
      return StrictJson.object(new String(cipher.open(key, context, sealed), UTF_8));
    }

    private Answer send(String path, Optional<String> channel, String nonce, JsonNode json) {
      byte[] body = Json.bytes(json);
      lastRoute = ChannelRoute.of("POST", path, body, channel);
      Map<String, String> proof =
          Map.of(
              kind.signatureHeader(),
              keys.sign(lastRoute.proofText(nonce, node.tee.wallet(), now())),
              kind.nonceHeader(),
              nonce,
              kind.timestampHeader(),
              now());
      PeerHttp.Answer response =
          entry.answer(
              GuardedNode.ADDRESS,
              new PeerHttp.Request(URI.create(lastRoute.route()), proof, Optional.of(body)));
      Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      response.head().headers().forEach((name, values) -> headers.put(name, values.get(0)));
      return new Answer(response.status(), headers, new String(response.body(), UTF_8));
    }

    private String now() {
      return Long.toString(guarded.time.instant().getEpochSecond());
    }
  }
}
