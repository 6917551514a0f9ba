package io.novakms.policy;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SignatureException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.Sign;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.StructuredDataEncoder;
import org.web3j.crypto.TransactionDecoder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The promise {@code within-policy}, for random policies and requests. What is signed is decoded by
 * web3j and judged by the generator's own model of the rules, which shares no code with the
 * evaluator. What is denied must be outside of the model as well.
 */
class WithinPolicyTest {
  private static final int POLICIES = 60;
  private static final int REQUESTS_PER_POLICY = 25;

  @Tag("ci")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void signsExactlyWhatIsWithinThePolicy(long seed) throws IOException, SignatureException {
    Random random = new Random(seed);
    int signed = 0;
    for (int i = 0; i < POLICIES; i++) {
      List<ModelRule> rules =
          Stream.generate(() -> ModelRule.random(random)).limit(1 + random.nextInt(4)).toList();
      ObjectNode json = object().put("policy", 1);
      ArrayNode allow = json.putArray("allow");
      rules.forEach(rule -> allow.add(rule.json()));
      Policy policy = Policy.parse(json);
      for (int j = 0; j < REQUESTS_PER_POLICY; j++) {
        long time = ModelRule.SINCE + random.nextInt(500) - 100;
        JsonNode request = rules.get(random.nextInt(rules.size())).nearbyRequest(random);
        Signable signable = SharedEvaluations.signable(request);

        boolean isAllowed = isAllowed(policy, signable, time);
        Object decoded = decodeIndependently(policy, signable, request);

        assertThat(isAllowed)
            .as("%s at %d under %s", request, time, json)
            .isEqualTo(rules.stream().anyMatch(rule -> rule.covers(decoded, time)));
        signed += isAllowed ? 1 : 0;
      }
    }
    int total = POLICIES * REQUESTS_PER_POLICY;
    assertThat(signed).as("both outcomes are common").isBetween(total / 5, 4 * total / 5);
  }

  private static boolean isAllowed(Policy policy, Signable signable, long time) {
    try {
      policy.checkSignable(signable, () -> Wallet.NOBODY, Instant.ofEpochSecond(time));
      return true;
    } catch (PolicyDeniedException e) {
      return false;
    }
  }

  /** Returns what the signature is for according to web3j, or the request if no rule can match. */
  private static Object decodeIndependently(Policy policy, Signable signable, JsonNode request)
      throws IOException, SignatureException {
    if (signable instanceof EthereumTransaction transaction) {
      try (SigningKey key =
          TestSecrets.secret(1)
              .keys()
              .signingKey(AppId.of(49), policy.hash(), SigningAlgorithm.SECP256K1, "k")) {
        byte[] raw = transaction.signed(key.sign(transaction.input()));
        if (raw[0] == 4) {
          return request;
        }
        SignedRawTransaction decoded =
            (SignedRawTransaction) TransactionDecoder.decode(Hex.encodePrefixed(raw));
        if (decoded.getType().isLegacy()) {
          assertThat(decoded.getFrom()).isEqualTo(key.address().orElseThrow().address());
        }
        return decoded;
      }
    }
    if (request.has("typed_data")) {
      StructuredDataEncoder data = new StructuredDataEncoder(request.get("typed_data").toString());
      assertThat(signable.input()).isEqualTo(data.hashStructuredData());
      return data;
    }
    if (request.has("message")) {
      String text = request.get("message").stringValue();
      assertThat(signable.input())
          .isEqualTo(Sign.getEthereumMessageHash(text.getBytes(StandardCharsets.UTF_8)));
      return text;
    }
    return request;
  }
}
