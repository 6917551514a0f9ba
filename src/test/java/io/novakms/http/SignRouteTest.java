package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.SIGN;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.Vectors;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.Keccak;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.WalletKey;
import io.novakms.crypto.WalletSignature;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.AuditLines;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestNode;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What apps have signed, with keys that no request gets. */
class SignRouteTest extends ServedApp {
  private static final String TRANSACTION =
      """
      {"chain_id": 1, "nonce": 9, "max_fee_per_gas": "20000000000", "max_priority_fee_per_gas": 1,
       "gas_limit": 21000, "to": "0x3535353535353535353535353535353535353535", "value": "0x1",
       "data": "0x"}
      """;
  private static final String TYPED_DATA =
      """
      {"types": {"Vote": [{"name": "yes", "type": "bool"}]}, "primaryType": "Vote",
       "domain": {"name": "Votes", "chainId": 1}, "message": {"yes": true}}
      """;

  /** The largest private key of secp256k1. */
  private static final BigInteger MOST =
      new BigInteger("fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364140", 16);

  @AutoClose private final AuditLines log = new AuditLines();

  static Stream<JsonNode> knownKeys() {
    return Vectors.cases("signing_key");
  }

  @ParameterizedTest
  @MethodSource("knownKeys")
  void keysAndSignaturesAreTheKnownOnes(JsonNode vector) {
    AppId id = restartAsIn(vector);
    ObjectNode asked = object();
    asked.set("key", vector.path("key"));
    asked.set("algorithm", vector.path("algorithm"));

    JsonNode key = app.call("POST", PUBLIC_KEY, asked);

    assertThat(key.path("app_id").bigIntegerValue()).isEqualTo(id.value());
    assertThat(key.path("key")).isEqualTo(vector.path("key"));
    assertThat(key.path("algorithm")).isEqualTo(vector.path("algorithm"));
    assertThat(key.path("public_key")).isEqualTo(vector.path("public_key"));
    assertThat(key.path("address")).isEqualTo(vector.path("address"));
    for (String kind : List.of("message", "digest")) {
      if (vector.has(kind + "_signature")) {
        ObjectNode request = asked.deepCopy();
        request.set(kind, vector.path(kind));
        assertThat(app.call("POST", SIGN, request).path("signature"))
            .isEqualTo(vector.path(kind + "_signature"));
      }
    }
  }

  static Stream<JsonNode> keysOfOutsideLibraries() throws IOException {
    JsonNode file =
        StrictJson.object(
            Files.readString(Path.of("src/test/resources/vectors/signing-algorithms.json")));
    return StreamSupport.stream(file.get("keys").spliterator(), false)
        .map(key -> ((ObjectNode) key).set("master_secret", file.get("master_secret")));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("keysOfOutsideLibraries")
  void messageAndItsDigestGetTheSignatureThatOutsideLibrariesCompute(JsonNode vector) {
    restartAsIn(vector);
    ObjectNode asked = vector.asObject().deepCopy().retain("key", "algorithm");

    JsonNode key = app.call("POST", PUBLIC_KEY, asked);
    JsonNode ofMessage =
        app.call("POST", SIGN, asked.deepCopy().set("message", vector.get("message")));
    JsonNode ofDigest =
        app.call("POST", SIGN, asked.deepCopy().set("digest", vector.get("digest")));

    assertThat(key.get("public_key")).isEqualTo(vector.get("public_key"));
    assertThat(key.has("address")).isFalse();
    assertThat(ofMessage.get("signature")).isEqualTo(vector.get("signature"));
    assertThat(ofDigest.get("signature")).isEqualTo(vector.get("signature"));
    assertThat(ofDigest.get("digest")).isEqualTo(vector.get("digest"));
    assertThat(ofMessage.get("digest"))
        .isEqualTo(vector.get("algorithm").asString().equals("p384") ? vector.get("digest") : null);
  }

  @ParameterizedTest
  @CsvSource({
    "secp256k1, 48, 32",
    "p256, 64, 32",
    "p384, 32, 48",
    "ml-dsa-65, 32, 64",
    "ml-dsa-87, 48, 64"
  })
  void digestForAnotherAlgorithmIsRefused(String algorithm, int given, int required) {
    ObjectNode request = object().put("key", "k").put("algorithm", algorithm);

    assertRefused(
        app.send("POST", SIGN, request.put("digest", "ab".repeat(given))),
        400,
        "bad_request",
        "'digest' has to be " + required + " bytes in hex, not " + given);
  }

  @Test
  void refusalOfAnUnknownAlgorithmNamesAllKnownOnes() {
    TestApp.Exchange refused =
        app.send("POST", PUBLIC_KEY, object().put("key", "k").put("algorithm", "ml-dsa-44"));

    assertThat(refused.answer().body())
        .contains(Stream.of(SigningAlgorithm.values()).map(SigningAlgorithm::word).toList());
  }

  /** Requests as libraries produce them, with the digests that eth-account computes. */
  static Stream<JsonNode> libraryInput() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/vectors/signing.jsonl")).stream()
        .map(StrictJson::object);
  }

  @ParameterizedTest
  @MethodSource("libraryInput")
  void signsTheDigestThatWalletsComputeOrRefuses(JsonNode example) {
    TestApp.Exchange exchange = app.send("POST", SIGN, example.get("request"));

    if (example.get("right").has("digest")) {
      assertThat(app.open(exchange).get("digest")).isEqualTo(example.at("/right/digest"));
    } else {
      assertRefused(exchange, 400, "bad_request");
    }
  }

  @Test
  void acceptsTheKeysOwnAddressAsFrom() {
    String transaction = StrictJson.object(TRANSACTION).put("from", address("k")).toString();

    assertThat(sign("transaction", transaction).get("raw_transaction"))
        .isEqualTo(sign("transaction", "{transaction}").get("raw_transaction"));
  }

  @Test
  void authorizationComesReadyForAnAuthorizationList() {
    String contract = "0x" + "35".repeat(20);
    JsonNode answer =
        sign("authorization", "{\"chainId\": 0, \"address\": \"" + contract + "\", \"nonce\": 16}");

    byte[] signature = Hex.decode(answer.path("signature").stringValue(null));
    assertThat(signer(answer)).isEqualTo(address("k"));
    assertThat(answer.get("authorization"))
        .isEqualTo(
            object()
                .put("chainId", "0x0")
                .put("address", contract)
                .put("nonce", "0x10")
                .put("yParity", "0x" + (signature[64] - 27))
                .put("r", "0x" + new BigInteger(1, signature, 0, 32).toString(16))
                .put("s", "0x" + new BigInteger(1, signature, 32, 32).toString(16)));
  }

  @Test
  void bytesInBase64AreSignedAsTheSameText() {
    String base64 = Base64.getEncoder().encodeToString("hé".getBytes(StandardCharsets.UTF_8));

    for (String algorithm : List.of("secp256k1", "p256", "ed25519")) {
      ObjectNode asked = object().put("key", "k").put("algorithm", algorithm);
      assertThat(app.call("POST", SIGN, asked.deepCopy().put("message_base64", base64)))
          .isEqualTo(app.call("POST", SIGN, asked.put("message", "hé")));
    }
  }

  /** The address is asked for once; whatever is signed then is its own. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "message | \"m\"",
        "digest | \"0x00000000000000000000000000000000000000000000000000000000000000ab\"",
        "typed_data | {typed_data}",
        "transaction | {transaction}"
      })
  void signatureIsOfTheDigestInTheAnswerAndOfTheAddress(String kind, String content) {
    JsonNode answer = sign(kind, content);

    assertThat(signer(answer)).isEqualTo(address("k"));
    assertThat(answer.path("signature").stringValue(null)).matches("0x[0-9a-f]{128}1[bc]");
    assertThat(answer.has("raw_transaction")).isEqualTo(kind.equals("transaction"));
  }

  @Test
  void transactionComesReadyToBeSentWithItsHash() {
    JsonNode answer = sign("transaction", "{transaction}");

    String raw = answer.path("raw_transaction").stringValue(null);
    assertThat(raw).startsWith("0x02");
    assertThat(answer.path("transaction_hash").stringValue(null))
        .isEqualTo(Hex.encodePrefixed(Keccak.hash(Hex.decode(raw))));
  }

  @Test
  void nodesWithTheSameSecretSignAlike() {
    JsonNode answer = sign("transaction", "{transaction}");
    TestNode other = TestNode.serving(TestSecrets.verified(7));
    TestApp there = new TestApp(other, server.serve(other), APP);

    assertThat(there.open(there.send("POST", SIGN, request("transaction", "{transaction}"))))
        .isEqualTo(answer);
  }

  @Test
  void keysOfAppsAndOfNamesAreDifferentOnes() {
    TestApp other = new TestApp(node, http, AppId.of(50));

    JsonNode key = other.call("POST", PUBLIC_KEY, object().put("key", "k").put("app_id", 49));

    assertThat(key.path("address").stringValue(null)).isNotEqualTo(address("k"));
    assertThat(address("k")).isNotEqualTo(address("K"));
  }

  /** No app gets a private key, whatever it asks for: not its own, and not another's. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"path\": \"secp256k1:k\"}",
        "{\"path\": \"secp256k1\", \"context\": \"k\"}",
        "{\"path\": \"k\"}",
        "{\"path\": \"signing\", \"context\": \"secp256k1:k\"}",
        "{\"path\": \"nova-kms:signing:49\", \"context\": \"secp256k1:k\"}",
        "{\"path\": \"nova-kms:signing:49secp256k1:k\"}",
        "{\"path\": \"signing:49\", \"context\": \"secp256k1:k\", \"salt\":"
            + " \"nova-kms:signing:49\"}",
        "{\"path\": \"secp256k1:k\", \"algorithm\": \"secp256k1\", \"key\": \"k\"}"
      })
  void deriveGivesNoSigningKey(String body) {
    ObjectNode asked = StrictJson.object(body).put("length", 48);
    String signing = address("k");

    for (AppId id : List.of(APP, AppId.of(4), AppId.of(50))) {
      TestApp caller = new TestApp(node, http, id);
      byte[] material =
          Base64.getDecoder()
              .decode(caller.call("POST", DERIVE, asked).path("key").stringValue(null));
      assertThat(addressOf(new BigInteger(1, material).mod(MOST).add(BigInteger.ONE)))
          .isNotEqualTo(signing);
      assertThat(addressOf(new BigInteger(1, material, 0, 32).mod(MOST))).isNotEqualTo(signing);
    }
  }

  /** So neither stored values nor {@code /sync}, which copies them, could give one away. */
  @Test
  void nothingIsStoredOfAKeyThatSigned() {
    address("k");
    sign("transaction", "{transaction}");

    assertThat(recordsOf(node.store).keys(APP)).isEmpty();
    assertThat(app.read(DATA).path("count").intValue()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | 'key'",
        "{\"key\": \"\", \"message\": \"m\"} | 'key'",
        "{\"key\": 1, \"message\": \"m\"} | 'key'",
        "{\"key\": \"k\"} | one of message",
        "{\"key\": \"k\", \"message\": \"m\", \"digest\": \"00\"} | exactly one",
        "{\"key\": \"k\", \"message\": null} | 'message'",
        "{\"key\": \"k\", \"message\": \"\\ud800\"} | 'message'",
        "{\"key\": \"k\", \"message_base64\": \"!\"} | 'message_base64'",
        "{\"key\": \"k\", \"digest\": \"00\"} | 'digest' has to be 32 bytes in hex, not 1",
        "{\"key\": \"k\", \"digest\": null} | 'digest'",
        "{\"key\": \"k\", \"algorithm\": \"secp256r1\", \"message\": \"m\"} | 'algorithm'",
        "{\"key\": \"k\", \"algorithm\": null, \"message\": \"m\"} | 'algorithm'",
        "{\"key\": \"k\", \"algorithm\": \"ed25519\", \"digest\": \"00\"} | 'digest' is not a kind",
        "{\"key\": \"k\", \"algorithm\": \"p256\", \"transaction\": {}} | 'transaction' is not a kind",
        "{\"key\": \"k\", \"transaction\": {}} | 'transaction.chain_id' is missing",
        "{\"key\": \"k\", \"transaction\": null} | 'transaction' has to be",
        "{\"key\": \"k\", \"typed_data\": {}} | 'typed_data.domain' is missing"
      })
  void badInputIsRefusedWithTheFieldsName(String body, String words) {
    TestApp.Exchange refused = app.send("POST", SIGN, body);

    assertRefused(refused, 400, "bad_request");
    assertThat(StrictJson.object(refused.answer().body()).path("message").stringValue(null))
        .contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "transaction, /transaction, amount, 1, transaction.amount",
    "transaction, /transaction, to, 0, transaction.to",
    "typed_data, /typed_data, chainId, 1, typed_data.chainId",
    "typed_data, /typed_data/domain, chainid, 1, typed_data.domain.chainid"
  })
  void requestWithOneUnknownOrMistypedFieldIsNotSigned(
      String kind, String parent, String field, int value, String named) {
    ObjectNode body = StrictJson.object(request(kind, "{" + kind + "}"));
    assertThat(app.call("POST", SIGN, body).has("signature")).isTrue();

    body.withObject(parent).put(field, value);

    assertRefused(app.send("POST", SIGN, body), 400, "bad_request", "'" + named + "'");
  }

  @Test
  void transactionOverTheLimitOfEthereumIsTooLarge() {
    ObjectNode large = StrictJson.object(TRANSACTION).put("data", "0x" + "11".repeat(128 * 1024));
    ObjectNode asked = object().put("key", "k");
    asked.set("transaction", large);

    assertRefused(app.send("POST", SIGN, asked), 413, "too_large");
    large.put("data", "0x" + "11".repeat(127 * 1024));
    assertThat(app.call("POST", SIGN, asked).path("raw_transaction").stringValue(null))
        .hasSizeGreaterThan(2 * 127 * 1024);
  }

  /** An envelope does not name its route: whoever delivers it may choose another. */
  @Test
  void requestToSignThatIsSentAsADeletionDeletesNothing() {
    write("k", "kept");

    for (String more :
        List.of("\"message\": \"m\"", "\"digest\": \"00\"", "\"algorithm\": \"secp256k1\"")) {
      assertRefused(app.send("DELETE", DATA, "{\"key\": \"k\", " + more + "}"), 400, "bad_request");
    }
    assertThat(read("k")).isEqualTo("kept");
  }

  @Test
  void auditNamesTheKeyAndWhatWasSignedAndNeverTheContent() {
    address("k");
    String signature = sign("message", "\"recognisable\"").required("signature").asString();
    sign("typed_data", "{typed_data}");
    app.send("POST", SIGN, "{\"key\": \"k\", \"transaction\": {}}");
    app.send("POST", SIGN, "{\"key\": \"k\"}");

    assertThat(log.events())
        .extracting(e -> e.path("event").asString() + " " + e.path("outcome").asString())
        .containsExactly(
            "public_key ok",
            "sign.message ok",
            "sign.typed_data ok",
            "sign.transaction refused",
            "sign refused");
    assertThat(log.events())
        .allSatisfy(e -> assertThat(e.path("key").stringValue(null)).isEqualTo("k"))
        .allSatisfy(e -> assertThat(e.toString()).doesNotContain("recognisable"))
        .allSatisfy(e -> assertThat(e.toString()).doesNotContain(signature.substring(2, 66)));
  }

  @Test
  void signaturesAreCountedByWhatWasSigned() {
    sign("message", "\"m\"");
    sign("message", "\"n\"");
    app.send("POST", SIGN, "{\"key\": \"k\", \"digest\": \"00\"}");

    String total = "nova_kms_signatures_total";
    assertThat(metrics().value(total, "algorithm", "secp256k1", "signed", "message")).isEqualTo(2);
    assertThat(metrics().value(total, "algorithm", "secp256k1", "signed", "digest")).isZero();
  }

  @Test
  void consoleShowsHowMuchWasSignedAndNeitherWhatNorForWhom() {
    sign("message", "\"recognisable\"");
    sign("typed_data", "{typed_data}");
    ObjectNode other = object().put("key", "k").put("algorithm", "ed25519").put("message", "m");
    app.call("POST", SIGN, other);

    String state = http.send("GET", "/console/state").body();

    assertThat(StrictJson.object(state).path("signatures").toString())
        .isEqualTo(
            "{\"messages\":2,\"digests\":0,\"typed_data\":1,\"transactions\":0,\"authorizations\":0}");
    assertThat(state).doesNotContain("recognisable", "\"k\"", app.wallet().address());
  }

  private JsonNode sign(String kind, String content) {
    return app.open(app.send("POST", SIGN, request(kind, content)));
  }

  private static String request(String kind, String content) {
    String filled =
        content.replace("{typed_data}", TYPED_DATA).replace("{transaction}", TRANSACTION);
    return "{\"key\": \"k\", \"" + kind + "\": " + filled + "}";
  }

  private String address(String key) {
    return app.call("POST", PUBLIC_KEY, object().put("key", key)).path("address").stringValue(null);
  }

  private static String addressOf(BigInteger privateKey) {
    byte[] bytes = Hex.decode(String.format("%064x", privateKey));
    return WalletKey.of(bytes, CryptoProviders.available()).wallet().address();
  }

  private static String signer(JsonNode answer) {
    return new Eip191(CryptoProviders.available())
        .recover(
            Hex.decode(answer.path("digest").stringValue(null)),
            WalletSignature.parse(answer.path("signature").stringValue(null)))
        .address();
  }
}
