package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.PolicyDenied;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.web3j.NovaKmsSigner;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.X509EncodedKeySpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.Keys;
import org.web3j.crypto.RawTransaction;
import org.web3j.crypto.Sign;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.StructuredDataEncoder;
import org.web3j.crypto.TransactionDecoder;
import org.web3j.utils.Convert;
import tools.jackson.databind.JsonNode;

/** How keys behave, in the fake and in a real node alike. web3j and the JDK verify the results. */
interface SigningContract {
  String PAYEE = "0x3535353535353535353535353535353535353535";
  Policy SMALL_PAYMENTS =
      Policy.parse(
          """
          {"policy": 1, "allow": [{"transaction":
            {"chain_id": 31337, "to": ["%s"], "max_value": 1000, "max_fee": "10000000000000000"}}]}
          """
              .formatted(PAYEE));

  NovaKms kms();

  static Stream<JsonNode> signingInputs() {
    return Vectors.text("/vectors/signing.jsonl").lines().map(Json::object);
  }

  static Stream<String> everydayTypedData() {
    return Vectors.text("/typed-data.jsonl").lines();
  }

  @ParameterizedTest
  @MethodSource("signingInputs")
  default void inputOfLibrariesHasTheKnownDigestOrIsRefused(JsonNode known) {
    JsonNode request = known.path("request");
    ToSign what;
    if (request.has("authorization")) {
      JsonNode fields = request.get("authorization");
      what =
          ToSign.authorization(
              fields.path("chainId").bigIntegerValue(),
              fields.path("address").asString(),
              fields.path("nonce").bigIntegerValue());
    } else {
      what =
          request.has("typed_data")
              ? ToSign.typedData(request.get("typed_data").toString())
              : ToSign.transaction(request.get("transaction").toString());
    }

    if (known.path("right").has("digest")) {
      assertThat(kms().sign("k", what).digest()).contains(known.at("/right/digest").asString());
    } else {
      assertThatThrownBy(() -> kms().sign("k", what)).isInstanceOf(Refused.class);
    }
  }

  @ParameterizedTest
  @MethodSource("everydayTypedData")
  default void web3jRecoversTheSignerOfTypedData(String json)
      throws IOException, GeneralSecurityException {
    NovaKmsSigner signer = new NovaKmsSigner(kms(), "k");
    byte[] digest = new StructuredDataEncoder(json).hashStructuredData();

    assertThat(checksummed(Sign.signedMessageHashToKey(digest, signer.signTypedData(json))))
        .isEqualTo(signer.getAddress());
  }

  @Test
  default void web3jRecoversTheSignerOfASignInMessage() throws GeneralSecurityException {
    NovaKmsSigner signer = new NovaKmsSigner(kms(), "k");
    byte[] message =
        ("bücher.example wants you to sign in with your Ethereum account:\n" + signer.getAddress())
            .getBytes(UTF_8);

    assertThat(
            checksummed(
                Sign.signedPrefixedMessageToKey(message, signer.signPrefixedMessage(message))))
        .isEqualTo(signer.getAddress());
  }

  @ParameterizedTest
  @CsvSource({
    "P256, EC, SHA256withECDSA, 3059301306072a8648ce3d020106082a8648ce3d030107034200",
    "ED25519, Ed25519, Ed25519, 302a300506032b6570032100"
  })
  default void jdkVerifiesTheOtherAlgorithms(
      Algorithm algorithm, String keyType, String scheme, String header)
      throws GeneralSecurityException {
    byte[] encoded = Hex.decode(header + kms().publicKey("k", algorithm).hex());
    java.security.Signature verifier = java.security.Signature.getInstance(scheme);
    verifier.initVerify(
        KeyFactory.getInstance(keyType).generatePublic(new X509EncodedKeySpec(encoded)));
    verifier.update("hello".getBytes(UTF_8));

    assertThat(verifier.verify(kms().sign("k", algorithm, ToSign.message("hello")).bytes()))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "P256, SHA256withECDSA",
    "P384, SHA384withECDSA",
    "ML_DSA_65, ML-DSA",
    "ML_DSA_87, ML-DSA"
  })
  default void digestOfAStreamHasTheSignatureOfItsContent(Algorithm algorithm, String scheme)
      throws GeneralSecurityException, IOException {
    byte[] file = "content".repeat(2_000_000).getBytes(UTF_8);
    PublicKey key = kms().publicKey("k", algorithm);
    java.security.Signature verifier = java.security.Signature.getInstance(scheme);
    verifier.initVerify(key.toJavaKey());
    verifier.update(file);

    ToSign digest = ToSign.digest(key.digest(new ByteArrayInputStream(file)));

    assertThat(verifier.verify(kms().sign("k", algorithm, digest).bytes())).isTrue();
    assertThatThrownBy(() -> kms().sign("k", algorithm, ToSign.digest(new byte[33])))
        .isInstanceOf(Refused.class);
  }

  @ParameterizedTest
  @CsvSource({"P384, true", "ML_DSA_65, false", "ML_DSA_87, false"})
  default void newerAlgorithmsSignMessagesAndHaveProofs(Algorithm algorithm, boolean hasDigest) {
    KeyProof proof = kms().keyProof("k", algorithm);
    String signer = Json.object(proof.json()).at("/proof/signer").asString();
    BigInteger app = Json.object(proof.json()).get("app_id").bigIntegerValue();

    assertThat(KeyProofVerifier.pinned(signer, 0).verify(proof, app).publicKey())
        .isEqualTo(kms().publicKey("k", algorithm));
    assertThat(kms().sign("k", algorithm, ToSign.message("m")).digest().isPresent())
        .isEqualTo(hasDigest);
    assertThat(new JwtSigner(kms(), "k", algorithm).sign(Map.of()).split("\\.")).hasSize(3);
  }

  @Test
  default void javaValuesAreSignedExactly() throws GeneralSecurityException {
    Map<String, Object> fields = new HashMap<>();
    fields.putAll(Map.of("chainId", 1, "nonce", 0L, "gas", (short) 30_000, "to", PAYEE));
    fields.put("gasPrice", 10_000_000_000_000_001L);
    fields.put("value", Convert.toWei("1.5", Convert.Unit.ETHER));
    fields.put("data", new byte[] {0, -1});

    String raw = kms().sign("k", ToSign.transaction(fields)).transaction().orElseThrow().raw();

    SignedRawTransaction decoded = (SignedRawTransaction) TransactionDecoder.decode(raw);
    assertThat(decoded.getFrom()).isEqualTo(kms().address("k"));
    assertThat(decoded.getGasPrice()).isEqualTo(10_000_000_000_000_001L);
    assertThat(decoded.getValue()).isEqualTo(1_500_000_000_000_000_000L);
    assertThat(decoded.getData()).isEqualTo("00ff");
    for (Object inexact : List.of(1e16, new BigDecimal("0.5"))) {
      fields.put("value", inexact);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> ToSign.transaction(fields))
          .withMessageContaining("transaction.value");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0X"})
  default void hexOfAFixedLengthNeedsNoPrefix(String prefix) {
    String typedData =
        """
        {"primaryType": "T", "domain": {"salt": "0x%1$s"},
         "types": {"T": [{"name": "id", "type": "bytes4"}, {"name": "to", "type": "address"}]},
         "message": {"id": "0xa9059cbb", "to": "%2$s"}}
        """
            .formatted("ab".repeat(32), PAYEE);
    String transaction =
        """
        {"chainId": 1, "nonce": 0, "gas": 30000, "gasPrice": 1, "to": "%2$s", "from": "%3$s",
         "accessList": [{"address": "%2$s", "storageKeys": ["0x%1$s"]}]}
        """
            .formatted("ab".repeat(32), PAYEE, kms().address("k"));

    assertThat(kms().sign("k", ToSign.typedData(typedData.replace("0x", prefix))))
        .isEqualTo(kms().sign("k", ToSign.typedData(typedData)));
    assertThat(kms().sign("k", ToSign.transaction(transaction.replace("0x", prefix))))
        .isEqualTo(kms().sign("k", ToSign.transaction(transaction)));
  }

  @Test
  default void keyWithAPolicySignsOnlyWhatThePolicyAllows() throws GeneralSecurityException {
    NovaKmsSigner signer = new NovaKmsSigner(kms(), "k", SMALL_PAYMENTS);

    byte[] raw = signer.sign(payment(1000), 31337);

    String sender = ((SignedRawTransaction) TransactionDecoder.decode(Hex.prefixed(raw))).getFrom();
    assertThat(sender).isEqualToIgnoringCase(signer.getAddress()).isNotEqualTo(kms().address("k"));
    assertThatThrownBy(() -> signer.sign(payment(1001), 31337)).isInstanceOf(PolicyDenied.class);
    assertThatThrownBy(() -> signer.signAuthorization(BigInteger.ONE, PAYEE, BigInteger.ZERO))
        .isInstanceOf(PolicyDenied.class);
    var digest =
        Operation.sign("k", Algorithm.SECP256K1, ToSign.digest(new byte[32]), SMALL_PAYMENTS);
    var key = Operation.publicKey("k", Algorithm.SECP256K1, SMALL_PAYMENTS);
    Results results = kms().batch(List.of(digest, key));
    assertThat(results.failure(digest)).containsInstanceOf(PolicyDenied.class);
    assertThat(results.get(key).address()).contains(sender);
  }

  @Test
  default void callersRestrictDerivationButNotThePublicKey() {
    Policy future = Policy.of(Map.of("policy", 1, "callers", Map.of("min_version", 2)));
    Policy present = Policy.of(Map.of("policy", 1, "callers", Map.of("min_version", 1)));

    assertThatThrownBy(() -> kms().derive("p", future)).isInstanceOf(PolicyDenied.class);
    assertThat(kms().address("k", future)).isNotEqualTo(kms().address("k", present));
    assertThat(kms().derive("p", present)).hasSize(32).isNotEqualTo(kms().derive("p"));
    assertThatThrownBy(() -> kms().derive("p", SMALL_PAYMENTS)).isExactlyInstanceOf(Refused.class);
  }

  @Test
  default void signerRefusesTransactionsWithoutItsChain() {
    NovaKmsSigner signer = new NovaKmsSigner(kms(), "k");
    BigInteger one = BigInteger.ONE;
    RawTransaction typed = RawTransaction.createEtherTransaction(1, one, one, PAYEE, one, one, one);

    assertThatIllegalArgumentException().isThrownBy(() -> signer.sign(payment(1), -1));
    assertThatIllegalArgumentException().isThrownBy(() -> signer.sign(typed, 2));
  }

  private static RawTransaction payment(long wei) {
    return RawTransaction.createEtherTransaction(
        BigInteger.ZERO,
        BigInteger.TEN,
        BigInteger.valueOf(21_000),
        PAYEE,
        BigInteger.valueOf(wei));
  }

  private static String checksummed(BigInteger publicKey) {
    return Keys.toChecksumAddress(Keys.getAddress(publicKey));
  }
}
